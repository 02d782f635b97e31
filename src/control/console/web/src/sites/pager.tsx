// The way through a list that the server gives in pages.
import { t } from "../texts";
import { Button } from "../ui";

export function Pager({
  after,
  next,
  onGo,
}: {
  after: string;
  next: string;
  onGo: (after: string) => void;
}) {
  if (!after && !next) return null;
  return (
    <div class="row">
      {after && <Button onClick={() => onGo("")}>{t.sites.firstPage}</Button>}
      {next && <Button onClick={() => onGo(next)}>{t.sites.nextPage}</Button>}
    </div>
  );
}
