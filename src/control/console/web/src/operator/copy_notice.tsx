// `hamster confirm-move`: for a store that runs from a copy, or that a second site takes for one.
import type { Status } from "api-types";

import { may } from "../api";
import { t } from "../texts";
import { Button, Notice, confirm, toast } from "../ui";
import { change } from "./status";

function confirmMove() {
  return confirm({
    title: t.operator.moveQuestion,
    body: t.operator.moveWarning,
    action: t.operator.confirmMove,
    danger: true,
    run: async () => {
      const answer = await change("POST /v1/confirm-move", {});
      toast(t.operator.moveConfirmed(answer.not_told));
    },
  });
}

export function CopyNotice({ status }: { status: Status }) {
  if (!status.copy && !status.second_senders.some((one) => one.is_this_store)) return null;
  return (
    <Notice tone="warning" title={status.copy ? t.operator.isCopy : t.operator.isRefused}>
      <p>{status.copy ? t.operator.isCopyHint : t.operator.isRefusedHint}</p>
      {may("admin:ConfirmMove") && (
        <div class="row">
          <Button onClick={() => void confirmMove()}>{t.operator.confirmMove}</Button>
        </div>
      )}
    </Notice>
  );
}
