// Keys that were made with a key that has just ended. They still work, so the administrator is
// shown them, and may revoke them too.
import { RequestError, admin, may } from "../api";
import { t } from "../texts";
import { confirm, toastError, visible } from "../ui";
import { change } from "./changes";

async function madeWith(made_by: string) {
  try {
    return (await admin("POST /v1/keys", { made_by })).keys;
  } catch (error) {
    // Below level 19, the store does not remember a deleted key.
    if (error instanceof RequestError && error.status === 404) return [];
    throw error;
  }
}

async function offer(ended: readonly string[]): Promise<void> {
  const lists = await Promise.all(ended.map(madeWith));
  const made = new Map(lists.flat().map((key) => [key.access_key_id, key]));
  for (const id of ended) made.delete(id);
  if (made.size === 0) return;
  const revoke = async () => {
    for (const access_key_id of made.keys())
      await admin("POST /v1/keys/revoke-with-made", { access_key_id });
  };
  await confirm({
    title: t.access.madeKeysTitle,
    body: (
      <div class="stack">
        <p>{t.access.madeKeysBody}</p>
        <ul>
          {[...made].map(([id, { user }]) => (
            <li key={id}>{t.access.madeKey(visible(id), visible(user))}</li>
          ))}
        </ul>
      </div>
    ),
    action: t.access.revokeMade,
    danger: true,
    run: () => change(revoke),
  });
}

/** `ended`: the ids of the keys that were revoked or deactivated, or whose user was. */
export function offerToRevokeMade(ended: readonly string[]): void {
  if (!may("admin:ListUsers") || !may("admin:RevokeKey")) return;
  offer(ended).catch((error: unknown) => toastError(t.access.madeKeysFailed, error));
}
