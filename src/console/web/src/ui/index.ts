// The parts from which every screen is made.
import "./tokens.css";
import "./base.css";
import "./controls.css";
import "./layout.css";
import "./table.css";
import "./overlays.css";

export * from "./button";
export * from "./changed";
export * from "./choices";
export * from "./classes";
export * from "./copy";
export * from "./dialog";
export * from "./editors";
export * from "./fields";
export * from "./format";
export * from "./icon";
export * from "./layout";
export * from "./load";
export * from "./menu";
export * from "./name";
export * from "./page";
export * from "./phrases";
export * from "./side_panel";
export * from "./status";
export * from "./table";
export * from "./toast";
export * from "./when";
