// Where the console begins. This runs before the page is drawn, so that it has its theme at once.
import "./ui"; // first, so that the styles of the screens come after these

import { watchSession } from "./api/session";
import { showApp } from "./frame/app";
import { applyTheme } from "./frame/theme";
import { language } from "./texts";

document.documentElement.lang = language;
applyTheme();
watchSession();
addEventListener("DOMContentLoaded", () => {
  document.getElementById("not-loaded")?.remove();
  showApp(document.getElementById("app") ?? document.body);
});
