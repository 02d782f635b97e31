// The destinations to which the store sends its alarms.
export { NobodyIsTold, NobodyIsToldHere } from "./hint";
export { Alerts } from "./screen";
