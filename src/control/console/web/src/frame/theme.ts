// Light or dark: as the system says, unless the user has chosen.
import { Remembered } from "../storage";
import { Store } from "../store";

export type Theme = "system" | "light" | "dark";

const chosen = new Remembered<Theme>("theme");
chosen.onChangeInOtherTab(applyTheme);

export const theme = new Store<Theme>("system");

export function applyTheme(): void {
  theme.set(chosen.get() ?? "system");
  document.documentElement.dataset.theme = theme.get();
}

export function chooseTheme(wanted: Theme): void {
  chosen.set(wanted);
  applyTheme();
}
