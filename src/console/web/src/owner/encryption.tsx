// How a bucket encrypts new files.
//
// S3 answers AES256 also for a bucket that has no setting and encrypts nothing. So the console sets
// BucketKeyEnabled, which changes nothing else, and says "on" only where it finds that mark.
import { useState } from "preact/hooks";

import { admin, hasCode, isDenied, may, s3, xml } from "../api";
import { t } from "../texts";
import {
  Badge,
  Dialog,
  Field,
  Input,
  Loaded,
  RadioCards,
  Select,
  openDialog,
  toast,
  useLoad,
  visible,
} from "../ui";
import { ChangeButton, OnOff, type Scope, StoredSetting, replace, useStored } from "./scope";
import { readPart, writePart } from "./stored";

const CLUSTER_KEY = "aws/s3";

interface Encryption {
  /** "": nothing shows that it is set. */
  kind: "" | "cluster" | "named";
  key: string;
}

async function read(bucket: string, signal?: AbortSignal): Promise<Encryption> {
  const rule = (await readPart(bucket, "encryption", signal))?.child("Rule");
  const wanted = rule?.child("ApplyServerSideEncryptionByDefault");
  const key = wanted?.text("KMSMasterKeyID") ?? "";
  const isSet = wanted?.text("SSEAlgorithm") === "aws:kms" || rule?.flag("BucketKeyEnabled");
  return { kind: key ? "named" : isSet ? "cluster" : "", key };
}

function show({ kind, key }: Encryption): string {
  if (kind === "named") return t.owner.encryptsNamed(visible(key));
  return kind === "cluster" ? t.owner.encryptsCluster : t.owner.encryptsUnknown;
}

/** S3 stores any name, and then refuses every upload. An upload that is begun and dropped tells. */
async function checkKey(bucket: string, name: string): Promise<void> {
  const target = { bucket, key: "key-check" };
  const query = {
    uploads: "",
    "x-amz-server-side-encryption": "aws:kms",
    "x-amz-server-side-encryption-aws-kms-key-id": name,
  };
  try {
    const uploadId = (await s3({ method: "POST", ...target, query })).xml.text("UploadId");
    await s3({ method: "DELETE", ...target, query: { uploadId } });
  } catch (error) {
    if (hasCode(error, "KMS.NotFoundException", "KMS.DisabledException")) {
      throw new Error(t.owner.keyUnusable(visible(name)), { cause: error });
    }
    if (!isDenied(error) && !hasCode(error, "QuotaExceeded")) throw error;
  }
}

function KeyChoice({ value, onChange }: { value: string; onChange: (name: string) => void }) {
  const load = useLoad((signal) => admin("GET /v1/master-keys", {}, signal), []);
  return (
    <Loaded load={load}>
      {({ keys }) => {
        const names = keys
          .filter((key) => key.name && key.name !== CLUSTER_KEY && !key.disabled)
          .map((key) => key.name);
        const options = [...new Set(["", ...names, value])].map((name) => ({
          value: name,
          label: name || t.owner.chooseKey,
        }));
        return (
          <Field label={t.owner.keyName} hint={names.length === 0 && t.owner.noNamedKeys}>
            <Select required {...{ value, onChange, options }} />
          </Field>
        );
      }}
    </Loaded>
  );
}

function EncryptionDialog({
  scope,
  seen,
  onClose,
}: {
  scope: Scope;
  seen: Encryption;
  onClose: () => void;
}) {
  const [kind, setKind] = useState<Encryption["kind"]>(seen.kind || "cluster");
  const [key, setKey] = useState(seen.key);
  const listsKeys = may("admin:ListMasterKeys");
  const write = async () => {
    const isNamed = kind === "named";
    if (isNamed && !listsKeys) await checkKey(scope.bucket, key.trim());
    const wanted = [
      xml("SSEAlgorithm", isNamed ? "aws:kms" : "AES256"),
      isNamed && xml("KMSMasterKeyID", key.trim()),
    ];
    const rule = xml("Rule", [
      xml("ApplyServerSideEncryptionByDefault", wanted),
      xml("BucketKeyEnabled", true),
    ]);
    await writePart(
      scope.bucket,
      "encryption",
      kind ? xml("ServerSideEncryptionConfiguration", [rule]) : undefined,
    );
    toast(t.owner.saved(t.owner.encryption));
  };
  return (
    <Dialog
      title={t.owner.encryption}
      description={t.owner.encryptionScope}
      submit={t.owner.save}
      onClose={onClose}
      disabled={kind === "named" && key.trim() === ""}
      onSubmit={() => replace(scope, { seen, read, show, write })}
    >
      <RadioCards
        label={t.owner.encryptWith}
        value={kind}
        onChange={setKind}
        options={[
          { value: "cluster", label: t.owner.clusterKey, hint: t.owner.clusterKeyHint },
          { value: "named", label: t.owner.namedKey, hint: t.owner.namedKeyHint },
          { value: "", label: t.owner.noEncryption, hint: t.owner.noEncryptionHint },
        ]}
      />
      {kind === "named" &&
        (listsKeys ? (
          <KeyChoice value={key} onChange={setKey} />
        ) : (
          <Field label={t.owner.keyName} hint={t.owner.keyNameHint}>
            <Input required value={key} onChange={setKey} />
          </Field>
        ))}
    </Dialog>
  );
}

async function readWithCluster(bucket: string, signal: AbortSignal) {
  const [own, status] = await Promise.all([
    read(bucket, signal),
    may("admin:GetStatus") ? admin("GET /v1/status", {}, signal) : undefined,
  ]);
  return { own, byCluster: !own.kind && !!status?.encrypts_all };
}

export function EncryptionSetting({ scope }: { scope: Scope }) {
  const edit = (seen: Encryption) =>
    openDialog((close) => <EncryptionDialog scope={scope} seen={seen} onClose={close} />);
  return (
    <StoredSetting title={t.owner.encryption} load={useStored(scope, readWithCluster)}>
      {({ own, byCluster }) => ({
        state: own.kind || byCluster ? <OnOff isOn /> : <Badge>{t.owner.notSetHere}</Badge>,
        explanation: byCluster ? t.owner.encryptsAll : show(own),
        control: scope.info.may.encryption.write && (
          <ChangeButton what={t.owner.encryption} onClick={() => edit(own)} />
        ),
      })}
    </StoredSetting>
  );
}
