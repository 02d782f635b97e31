// Health, nodes and encryption. They say what `hamster status` and the other verbs say, and ask
// the same questions.
import "./operator.css";

export { Encryption } from "./encryption";
export { Health } from "./health";
export { Nodes } from "./nodes";
