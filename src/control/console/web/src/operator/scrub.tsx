// The button that starts a scrub, and what the scrub has found.
import type { Status } from "api-types";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import { may } from "../api";
import { t } from "../texts";
import { Button, ErrorBox, Notice, formatList, useAction } from "../ui";
import { disksOf, isOut } from "./disks/facts";
import { membersOf } from "./facts";
import { change } from "./status";

interface ScrubProps {
  status: Status;
  /** Other buttons for the same row. */
  children?: ComponentChildren;
}

/** Only the node that is asked can be told to scrub. A restart forgets what was asked for. */
export function Scrub({ status, children }: ScrubProps) {
  const [asked, setAsked] = useState<{ passes: number; uptime: number } | undefined>(undefined);
  const start = useAction(async () => {
    const { scrub_passes: passes } = await change("POST /v1/scrub", {});
    setAsked({ passes, uptime: status.uptime_seconds });
  });
  const isAsked = asked !== undefined && status.uptime_seconds >= asked.uptime;
  const isDone = isAsked && status.scrub_passes >= asked.passes;
  const lost = status.shards_beyond_repair ?? 0;
  const out = membersOf(status)
    .filter(({ node_id }) => node_id === status.node_id)
    .flatMap(disksOf)
    .filter((disk) => isOut(disk) || disk.health === "opening")
    .map(({ disk }) => disk);
  const waiting = Math.max(0, status.repair_damaged_shards - lost);
  const late = status.disks_since_scrub;
  const read = late > 0 ? t.disks.scrubAgain : t.operator.allRead;
  return (
    <>
      {isDone && (
        <Notice
          alert
          tone={lost > 0 ? "danger" : waiting + out.length + late > 0 ? "warning" : "ok"}
        >
          {out.length > 0 && late === 0 ? t.disks.notScrubbed(formatList(out)) : read}{" "}
          {t.operator.scrubbed(status.scrub_damaged_shards, waiting, lost)}
        </Notice>
      )}
      <div class="row">
        {may("admin:StartScrub") && (
          <Button busy={start.busy || (isAsked && !isDone)} onClick={() => start.run()}>
            {t.operator.scrubNow}
          </Button>
        )}
        {children}
      </div>
      <ErrorBox error={start.error} />
    </>
  );
}
