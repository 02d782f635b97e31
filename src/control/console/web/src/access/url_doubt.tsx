// Says when others may not reach S3 at the address that goes into links and settings.
import { session } from "../api";
import { t } from "../texts";
import { Notice } from "../ui";

const LOOPBACK = /^https?:\/\/(127\.[\d.]+|\[::1?\]|0\.0\.0\.0|([^/:]+\.)?localhost)(:\d+)?(\/|$)/i;

function doubt(): string | undefined {
  const { s3_url: url, has_public_url } = session();
  if (url === "") return t.access.noUrl;
  if (LOOPBACK.test(url)) return t.access.loopbackUrl(url);
  return has_public_url ? undefined : t.access.guessedUrl(url);
}

export function UrlDoubt() {
  const text = doubt();
  if (text === undefined) return null;
  const [before, flag, after] = t.access.setPublicUrl.split("`");
  return (
    <Notice tone="warning">
      {text} {before}
      <code style={{ whiteSpace: "nowrap" }}>{flag}</code>
      {after}
    </Notice>
  );
}
