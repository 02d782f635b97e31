// Changing access: the question before it, and fresh screens after it.
import type { ComponentChildren } from "preact";

import { messageOf } from "../api";
import { checkSession } from "../api/session";
import { go } from "../router";
import { Store, useStore } from "../store";
import { t } from "../texts";
import { Notice, confirm, sentenceOf, toast, toastError, visible } from "../ui";
import { groupsOf } from "./directory";
import type { Holder } from "./entities";
import { myRole, myUser } from "./rights";

const changes = new Store(0);

/** The options with which `useLoad()` asks again after each change. */
export function useChanges(): { refresh: number } {
  return { refresh: useStore(changes) };
}

/** Also after a failure: some of the work may be done. The user's own rights may be other now. */
export async function change<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } finally {
    changes.set(changes.get() + 1);
    void checkSession();
  }
}

/** For a change that needs no question, and so has no dialog for its error. */
export function changeAtOnce(work: () => Promise<unknown>, done: string): void {
  change(work).then(
    () => toast(done),
    (error: unknown) => toastError(t.access.notChanged, error),
  );
}

/** Shows what the server has noted. */
export function tell(note: string | undefined): void {
  if (note) toast(visible(note));
}

/** Deletes what was just made if the rest of the work fails, so that the form can be sent again. */
export async function orUndo<T>(
  name: string,
  rest: () => Promise<T>,
  undo: () => Promise<unknown>,
): Promise<T> {
  try {
    return await rest();
  } catch (error) {
    await undo().catch((reason: unknown) => {
      const left = t.access.leftOver(visible(name), sentenceOf(reason));
      throw new Error(`${messageOf(error)}\n${left}`);
    });
    throw error;
  }
}

/** Whether this session has its rights from one of them, as far as the user can find out. */
export async function concernsMe(...holders: Holder[]): Promise<boolean> {
  const user = myUser();
  const asksGroups = user !== undefined && holders.some(({ kind }) => kind === "Group");
  const groups = asksGroups ? await groupsOf(user).catch(() => []) : [];
  const mine = { User: [user], Role: [myRole()], Group: groups.map(({ name }) => name) };
  return holders.some(({ kind, name }) => mine[kind].includes(name));
}

export function OwnRightsWarning() {
  return <Notice tone="warning">{t.access.ownRights}</Notice>;
}

interface Question {
  title: string;
  body: ComponentChildren;
  action: string;
  run: () => Promise<unknown>;
  typeName?: string;
  /** Whose rights may shrink. */
  holders?: Holder[];
  endsMySession?: boolean;
  /** Where to go afterwards, because the present place is gone. */
  leaveTo?: string;
  /** Runs when the change is made and the question is closed, unless the session has ended. */
  afterwards?: () => void;
}

/** Asks, with a warning if the user is about to cut off their own session, and then changes. */
export function ask({
  body,
  run,
  holders = [],
  endsMySession,
  leaveTo,
  afterwards,
  ...question
}: Question): void {
  const work = async () => {
    await run();
    if (leaveTo !== undefined) go(leaveTo, { replace: true });
  };
  const confirmed = concernsMe(...holders).then((isMine) =>
    confirm({
      ...question,
      danger: true,
      run: () => change(work),
      body: (
        <div class="stack">
          <p>{body}</p>
          {endsMySession ? (
            <Notice tone="warning">{t.access.endsMySession}</Notice>
          ) : (
            isMine && <OwnRightsWarning />
          )}
        </div>
      ),
    }),
  );
  void confirmed.then((isDone) => {
    if (isDone && !endsMySession) afterwards?.();
  });
}
