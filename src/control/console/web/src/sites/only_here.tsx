// The versions that only the second site has.
import { useState } from "preact/hooks";

import { t } from "../texts";
import {
  Loaded,
  Name,
  Section,
  Table,
  When,
  formatBytes,
  useAdmin,
  useDebounced,
  visible,
} from "../ui";
import { Pager } from "./pager";

/** A page reads many rows, and the count keeps changing while the copy catches up. */
const SETTLES_MS = 5000;

export function OnlyHere({ count }: { count: number }) {
  const [after, setAfter] = useState("");
  const load = useAdmin(
    "POST /v1/site/only-here",
    { after },
    { refresh: useDebounced(count, SETTLES_MS) },
  );
  return (
    <Section title={t.sites.onlyHere} description={t.sites.onlyHereAbout(count)}>
      <Loaded load={load}>
        {({ versions, next }) => (
          <>
            <Table
              label={t.sites.onlyHere}
              rows={versions}
              rowKey={(one) => `${one.version_id} ${one.bucket}/${one.key}`}
              columns={[
                {
                  title: t.ui.name,
                  cell: (one) => (
                    <>
                      <Name wrap text={`${one.bucket}/${one.key}`} />
                      <div class="muted small sites-text">
                        {t.sites.version(visible(one.version_id), one.is_current)}
                      </div>
                    </>
                  ),
                },
                {
                  title: t.sites.written,
                  width: "11rem",
                  cell: (one) => <When time={one.modified} />,
                },
                {
                  title: t.sites.size,
                  width: "9rem",
                  align: "end",
                  cell: (one) => (one.is_marker ? t.sites.marker : formatBytes(one.size)),
                },
              ]}
            />
            <Pager after={after} next={next} onGo={setAfter} />
          </>
        )}
      </Loaded>
    </Section>
  );
}
