// The Query API of IAM as the signed-in user.
import { type Parameters, encodeQuery, notUnderstood, sendAndRead } from "./http";
import { type Xml, parseXml } from "./xml";

/** The `...Result` element of the answer, or its root if the action has no result. */
export async function iam(
  action: string,
  parameters: Parameters = {},
  signal?: AbortSignal,
): Promise<Xml> {
  const { text } = await sendAndRead({
    method: "POST",
    url: "api/iam",
    headers: { "Content-Type": "application/x-www-form-urlencoded" },
    body: encodeQuery({ Action: action, Version: "2010-05-08", ...parameters }),
    signal,
  });
  const root = parseXml(text);
  if (root?.name !== `${action}Response`) throw notUnderstood();
  return root.child(`${action}Result`) ?? root;
}

/** The members of all pages: `iamList("ListRoles", "Roles")`. */
export async function iamList(
  action: string,
  list: string,
  parameters: Parameters = {},
  signal?: AbortSignal,
): Promise<Xml[]> {
  const members: Xml[] = [];
  let marker: string | undefined;
  do {
    const page = await iam(action, { ...parameters, Marker: marker }, signal);
    members.push(...page.all(list, "member"));
    marker = page.flag("IsTruncated") ? page.text("Marker") : undefined;
  } while (marker);
  return members;
}
