// What the usual S3 tools need to be told. Whatever is in a name, the shell reads it as one word.

export interface KeyPair {
  access_key_id: string;
  secret_access_key: string;
  session_token?: string;
}

export interface Connection {
  url: string;
  region: string;
  pair: KeyPair;
  /** Of the profile or the remote. */
  name: string;
  bucket?: string;
  prefix?: string;
}

export const TOOLS = ["aws", "environment", "rclone", "restic"] as const;
export type Tool = (typeof TOOLS)[number];

/** For a POSIX shell. */
export function shellWord(text: string): string {
  return /^[\w@%+:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function section(title: string, values: Record<string, string | undefined>): string {
  const lines = Object.entries(values).flatMap(([key, value]) =>
    value ? [`${key} = ${value}`] : [],
  );
  return [`[${title}]`, ...lines].join("\n");
}

/** A token of another key would make every request fail, so it is taken away. */
function variables({ pair, region }: Connection, more: Record<string, string>): string {
  const values = {
    AWS_ACCESS_KEY_ID: pair.access_key_id,
    AWS_SECRET_ACCESS_KEY: pair.secret_access_key,
    AWS_SESSION_TOKEN: pair.session_token ?? "",
    AWS_DEFAULT_REGION: region,
    ...more,
  };
  return Object.entries(values)
    .map(([key, value]) => (value ? `export ${key}=${shellWord(value)}` : `unset ${key}`))
    .join("\n");
}

/** The settings, and a first command that uses them. */
export function setUp(tool: Tool, connection: Connection): { settings: string; command: string } {
  const { url, region, pair, bucket, prefix = "" } = connection;
  const name = connection.name.replace(/[^\w-]+/g, "-").replace(/^-+/, "") || "hamster";
  const place = bucket ? `${bucket}/${prefix}` : "";
  const list = `--endpoint-url ${shellWord(url)} s3 ls${place && ` ${shellWord(`s3://${place}`)}`}`;
  switch (tool) {
    case "aws":
      return {
        settings: section(`profile ${name}`, {
          aws_access_key_id: pair.access_key_id,
          aws_secret_access_key: pair.secret_access_key,
          aws_session_token: pair.session_token,
          region,
          endpoint_url: url,
        }),
        command: `aws --profile ${name} ${list}`,
      };
    case "environment":
      return {
        settings: variables(connection, { AWS_REGION: region, AWS_ENDPOINT_URL: url }),
        command: `aws ${list}`,
      };
    case "rclone":
      return {
        settings: section(name, {
          type: "s3",
          provider: "Other",
          access_key_id: pair.access_key_id,
          secret_access_key: pair.secret_access_key,
          session_token: pair.session_token,
          region,
          endpoint: url,
          no_check_bucket: "true",
        }),
        command: `rclone lsf ${shellWord(`${name}:${place}`)}`,
      };
    case "restic": {
      // restic reads the repository as a URL.
      const path = (place || "YOUR-BUCKET").split("/").map(encodeURIComponent).join("/");
      const repository = `s3:${url}/${path.replace(/\/$/, "")}`;
      return {
        settings: variables(connection, { RESTIC_REPOSITORY: repository }),
        command: "restic init",
      };
    }
  }
}
