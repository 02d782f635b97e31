// The import of MinIO's users.
import { count } from "./grammar";

export const minio = {
  about:
    "Take over the users, key pairs, groups and policies of a MinIO. Nobody gets more rights than there.",
  command: "Make the file with mc; “old” is the alias of your MinIO",
  done: "The users and policies are imported",
  doneHint: "This list is not kept, so save it now. Delete the ZIP file: it holds secret keys.",
  file: "The ZIP file",
  kinds: { group: "Group", key: "Key", policy: "Policy", user: "User" } as Partial<
    Record<string, string>
  >,
  lacks: (number: number) =>
    `${count(number, "entry is", "entries are")} narrowed or left out, and listed first.`,
  mirror: "Remove what MinIO has ended",
  mirrorHint:
    "For the last run: users, keys, groups and policies follow the file, unless they were changed here.",
  notRead: "The file could not be read",
  notZip: "This is not the ZIP file that mc writes.",
  nothing: "The file has no users, groups or policies",
  outcomes: {
    added: "New",
    changed: "Changed",
    left_out: "Left out",
    narrowed: "Narrowed",
    only_here: "Only here",
    removed: "Removed",
    unchanged: "Unchanged",
  } as Partial<Record<string, string>>,
  preview: "This is a preview. Nothing was changed",
  removes: (number: number) => `${count(number, "entry", "entries")} will be removed for good.`,
  saveList: "Save the list",
  take: "Import them",
  title: "Users and policies",
  tooLarge: (size: string) => `The file is too large: a node takes at most ${size}.`,
};
