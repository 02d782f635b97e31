// What the lists of a bucket's rules share. CORS, lifecycle, notifications and replication each
// store a list of XML elements, and show every element as a row that can be removed.
import type { ComponentChildren } from "preact";

import type { Xml } from "../api";
import { t } from "../texts";
import { type Load, Loaded, Menu, type MenuItem, confirm, toast } from "../ui";
import { type RulePart, type Scope, changeRule } from "./scope";

interface RuleListProps {
  label: string;
  load: Load<Xml[]>;
  /** Shown in place of a list without rules. */
  empty: ComponentChildren;
  /** The `<li>` of a rule. */
  row: (rule: Xml) => ComponentChildren;
}

export function RuleList({ label, load, empty, row }: RuleListProps) {
  return (
    <Loaded load={load}>
      {(rules) =>
        rules.length === 0 ? (
          empty
        ) : (
          <ul class="settings owner-rows" aria-label={label}>
            {rules.map(row)}
          </ul>
        )
      }
    </Loaded>
  );
}

interface RuleMenuProps {
  /** Tells the rule from the others, for screen readers. */
  name: string;
  onEdit: () => unknown;
  /** Stands between the two usual items. */
  extra?: MenuItem;
  onRemove: () => void;
}

export function RuleMenu({ name, onEdit, extra, onRemove }: RuleMenuProps) {
  return (
    <Menu
      label={t.owner.actionsFor(name)}
      items={[
        { label: t.owner.edit, icon: "edit", onSelect: onEdit },
        extra,
        { label: t.owner.removeRule, icon: "trash", danger: true, onSelect: onRemove },
      ]}
    />
  );
}

/** `body` tells the user what the rule does. */
export function askRemoveRule(
  scope: Scope,
  part: RulePart,
  rule: Xml,
  body: ComponentChildren,
): void {
  void confirm({
    title: t.owner.askRemoveRule,
    body,
    action: t.owner.removeRule,
    danger: true,
    run: async () => {
      await changeRule(scope, part, { before: rule });
      toast(t.owner.ruleRemoved);
    },
  });
}
