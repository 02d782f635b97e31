// The dialog that makes a folder public, and the question that makes it private again. Nothing
// becomes public that the dialog has not named.
import { useState } from "preact/hooks";

import { UrlDoubt } from "../access/url_doubt";
import { session } from "../api";
import { t } from "../texts";
import {
  Button,
  Checkbox,
  Code,
  Dialog,
  Loaded,
  Notice,
  confirm,
  formatList,
  toast,
  useLoad,
  visible,
} from "../ui";
import { FolderField } from "./folder_field";
import { asFolder } from "./policy_text";
import { Sentences, filesWords } from "./policy_words";
import {
  type Publicity,
  isHeldBack,
  isLastPublic,
  makePrivate,
  makePublic,
  publicUrl,
  readPublicity,
} from "./public_folders";

function parentOf(folder: string, { folders }: Publicity): string | undefined {
  return folders.find((other) => other !== folder && folder.startsWith(other));
}

export async function askPrivate(bucket: string, folder: string, now: Publicity): Promise<boolean> {
  const parent = parentOf(folder, now);
  const body = (
    <div class="stack tight">
      <p>
        {parent === undefined || isHeldBack(now)
          ? t.owner.privateMeans(filesWords(folder))
          : t.owner.parentPublic(filesWords(parent))}
      </p>
      {isLastPublic(folder, now) && !now.block?.BlockPublicPolicy && <p>{t.owner.blockReturns}</p>}
    </div>
  );
  const run = () => makePrivate(bucket, folder);
  const isDone = await confirm({
    title: t.owner.askPrivate,
    body,
    action: t.owner.makePrivate,
    run,
  });
  if (isDone) toast(t.owner.madePrivate);
  return isDone;
}

function Address({ bucket, folder }: { bucket: string; folder: string }) {
  const { s3_url } = session();
  return (
    <>
      <Notice alert tone="warning" icon="globe">
        {t.owner.isPublicNow(filesWords(folder))}
      </Notice>
      {s3_url && <Code titled label={t.owner.publicUrl} text={publicUrl(bucket, folder)} />}
      <UrlDoubt />
      <p class="muted small">{t.owner.publicUrlHint}</p>
    </>
  );
}

function Consequences({ bucket, folder, now }: { bucket: string; folder: string; now: Publicity }) {
  const waiting = now.folders.filter((other) => other !== folder).map(filesWords);
  const parent = parentOf(folder, now);
  return (
    <>
      <Notice
        tone="warning"
        icon="globe"
        title={t.owner.anybodyReads(filesWords(folder), visible(bucket))}
      >
        {t.owner.publicLimits}
      </Notice>
      {parent !== undefined && !isHeldBack(now) && (
        <p>{t.owner.parentPublic(filesWords(parent))}</p>
      )}
      {now.blocksPolicy && <p>{t.owner.liftsBlock}</p>}
      {isHeldBack(now) && waiting.length + now.others.length > 0 && (
        <Notice tone="danger" title={t.owner.wakesOthers}>
          {waiting.length > 0 && <p>{t.owner.everybodyReads(formatList(waiting))}</p>}
          {now.others.length > 0 && <Sentences statements={now.others} />}
        </Notice>
      )}
    </>
  );
}

/** All that the consequences depend on. */
function gistOf({ folders, others, block, obstacle }: Publicity): string {
  return JSON.stringify([folders, others.map((one) => ({ ...one, line: 0 })), block, obstacle]);
}

interface PublicFolderProps {
  bucket: string;
  /** Without it, the user types the folder. */
  prefix?: string;
  onClose: () => void;
  onChanged?: () => void;
}

export function PublicFolder({ bucket, prefix, onClose, onChanged }: PublicFolderProps) {
  const [typed, setTyped] = useState(prefix ?? "");
  // An empty field must not open the whole bucket.
  const [isWhole, setWhole] = useState(prefix === "");
  const isChosen = isWhole || typed !== "";
  const [isMade, setMade] = useState(false);
  const load = useLoad((signal) => readPublicity(bucket, signal), [bucket]);
  const shown = load.data;
  const folder = isWhole ? "" : asFolder(typed);
  const isPublic = isMade || (isChosen && !!shown?.folders.includes(folder) && !isHeldBack(shown));

  const submit = async () => {
    const now = await readPublicity(bucket);
    try {
      if (!shown || gistOf(now) !== gistOf(shown)) throw new Error(t.owner.accessChanged);
      await makePublic(bucket, folder, now);
      setMade(true);
    } finally {
      load.reload();
      onChanged?.();
    }
    return false;
  };
  const takeBack = async (now: Publicity) => {
    if (!(await askPrivate(bucket, folder, now))) return;
    onChanged?.();
    onClose();
  };
  return (
    <Dialog
      title={isPublic ? t.owner.folderIsPublic : t.owner.makeFolderPublic}
      submit={shown && !isPublic && !shown.obstacle ? t.owner.makePublic : undefined}
      footer={
        isPublic &&
        shown && (
          <Button disabled={load.loading} onClick={() => void takeBack(shown)}>
            {t.owner.makePrivate}
          </Button>
        )
      }
      disabled={!isChosen}
      onSubmit={submit}
      onClose={onClose}
    >
      {prefix === undefined && !isMade && !shown?.obstacle && (
        <>
          {!isWhole && <FolderField required bucket={bucket} value={typed} onChange={setTyped} />}
          <Checkbox label={t.owner.wholeBucket} checked={isWhole} onChange={setWhole} />
        </>
      )}
      <Loaded load={load}>
        {(now) => {
          if (isPublic) return <Address bucket={bucket} folder={folder} />;
          if (!now.obstacle)
            return isChosen && <Consequences bucket={bucket} folder={folder} now={now} />;
          return (
            <Notice icon="lock">
              {now.obstacle === "cluster" ? t.owner.clusterBlocks : t.owner.bucketBlocks}
            </Notice>
          );
        }}
      </Loaded>
    </Dialog>
  );
}
