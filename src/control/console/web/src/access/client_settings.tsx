// The settings to paste into a tool. The secret is hidden on the screen, and is in what is copied.
import { useState } from "preact/hooks";

import { session } from "../api";
import { t } from "../texts";
import { Button, Code, visible } from "../ui";
import { type KeyPair, TOOLS, type Tool, setUp } from "./tools";
import { UrlDoubt } from "./url_doubt";

export interface Target {
  bucket?: string;
  prefix?: string;
  /** Of the profile or the remote. */
  name?: string;
}

const NO_PAIR = { access_key_id: "YOUR-ACCESS-KEY", secret_access_key: "YOUR-SECRET-KEY" };
const NO_URL = "https://S3-ADDRESS";
const DOTS = "•".repeat(24);

function readable(text: string): string {
  return text.split("\n").map(visible).join("\n");
}

/** Without a pair there are placeholders. */
export function ClientSettings({
  pair,
  bucket,
  prefix,
  name = "hamster",
  isShown,
}: Target & { pair?: KeyPair; isShown?: boolean }) {
  const [tool, setTool] = useState<Tool>("aws");
  const url = session().s3_url.replace(/\/$/, "") || NO_URL;
  const region = session().region || "us-east-1";
  const connection = { url, region, name, bucket, prefix, pair: pair ?? NO_PAIR };
  const { settings, command } = setUp(tool, connection);
  const masked = pair && {
    ...pair,
    secret_access_key: DOTS,
    session_token: pair.session_token && DOTS,
  };
  const shown =
    masked && !isShown ? setUp(tool, { ...connection, pair: masked }).settings : settings;
  return (
    <div class="stack">
      <div class="row" role="group" aria-label={t.access.tool}>
        {TOOLS.map((one) => (
          <Button key={one} small aria-pressed={one === tool} onClick={() => setTool(one)}>
            {t.access.tools[one].name}
          </Button>
        ))}
      </div>
      <div class="stack tight">
        <p>{t.access.tools[tool].where}</p>
        <Code label={t.access.toolSettings} text={settings} shown={shown} />
        <UrlDoubt />
        <p>{t.access.tools[tool].then}</p>
        <Code label={t.access.command} text={command} shown={readable(command)} />
        <p class="muted small">{t.access.tools[tool].note}</p>
      </div>
    </div>
  );
}
