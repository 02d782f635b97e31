// The name that a file or folder gets where it lands. If the name is taken, the user decides. No
// two things of one job end up with the same name.
import type { Incoming, Job } from "./job";
import { type Asker, isTaken } from "./listing";
import { type Condition, IF_ABSENT } from "./multipart";
import { checkLength, isFolderKey, nameOf, parentOf } from "./places";

/** "plan (2).tar.gz" */
function numbered(key: string, number: number): string {
  const name = nameOf(key);
  if (isFolderKey(key)) return `${parentOf(key)}${name} (${number})/`;
  return parentOf(key) + name.replace(/(?<=.)(?=((\.tar)?\.\w+)?$)/s, ` (${number})`);
}

/** The names for keeping both, as far as a listing shows them to be free. */
export async function* freeNames(
  asker: Asker,
  bucket: string,
  key: string,
): AsyncGenerator<string, never> {
  for (let number = 2; ; number++) {
    const other = numbered(key, number);
    checkLength(other);
    if (!(await isTaken(asker, bucket, other))) yield other;
  }
}

export class Landing {
  key: string;
  private replaces = false;
  private allowedKey?: string;
  private readonly otherNames: AsyncGenerator<string, never>;

  constructor(
    private readonly job: Job,
    private readonly wanted: string,
  ) {
    this.key = wanted;
    this.otherNames = freeNames(job, job.plan.place.bucket, wanted);
    if (job.answers.get("file") === "yes" && !isFolderKey(wanted)) this.replaces = this.claim();
  }

  /** This is what protects a file that is there. */
  get condition(): Condition {
    return this.replaces ? {} : IF_ABSENT;
  }

  /** As `Job.mayWrite()`, but it asks only once about a name. */
  async mayWrite(): Promise<boolean> {
    if (this.allowedKey !== this.key && !(await this.job.mayWrite(this.key))) return false;
    this.allowedKey = this.key;
    return true;
  }

  /** False also for who may not list. */
  async seemsTaken(): Promise<boolean> {
    return !this.replaces && (await isTaken(this.job, this.job.plan.place.bucket, this.key));
  }

  /** Something is in the way. False: skip it. Else `key` or `condition` has changed. */
  async settle(about: "file" | "folder", incoming: Incoming): Promise<boolean> {
    if (this.key === this.wanted && this.claim()) {
      const choice = await this.job.ask({ about, key: this.key, incoming });
      this.replaces = choice === "yes";
      if (choice !== "both") return this.replaces;
    }
    do this.key = (await this.otherNames.next()).value;
    while (!this.claim());
    return true;
  }

  private claim(): boolean {
    const { claims } = this.job;
    if (!claims.has(this.key)) claims.set(this.key, this.wanted);
    return claims.get(this.key) === this.wanted;
  }
}

/**
 * Asks about those of the folders that exist already. The result leads from a key that was wanted
 * to the one to write, or to undefined if its folder is skipped.
 */
export async function landFolders(job: Job, folders: ReadonlyMap<string, Incoming>) {
  for (const prefix of folders.keys()) job.claims.set(prefix, prefix);
  const detours: { from: string; to?: string }[] = [];
  for (const [from, incoming] of folders) {
    const landing = new Landing(job, from);
    if (!(await landing.seemsTaken())) continue;
    const goesOn = await landing.settle("folder", incoming);
    detours.push({ from, to: goesOn ? landing.key : undefined });
  }
  return (key: string): string | undefined => {
    const detour = detours.find(({ from }) => key.startsWith(from));
    return detour ? detour.to?.concat(key.slice(detour.from.length)) : key;
  };
}
