// Health, nodes and encryption.
import { addNode } from "./add_node";
import { encryption } from "./encryption";
import { graphs } from "./graphs";
import { health } from "./health";
import { nodePanel } from "./node_panel";
import { nodes } from "./nodes";
import { profile } from "./profile";
import { retention } from "./retention";
import { unsafeObjects } from "./unsafe_objects";
import { usage } from "./usage";

export const operator = {
  ...health,
  ...graphs,
  ...usage,
  ...unsafeObjects,
  ...retention,
  ...nodes,
  ...nodePanel,
  ...addNode,
  ...profile,
  ...encryption,
};
