// What changes the role of this site. The next step is a button; the others are in a menu.
import type { AdminAction, SiteStatus } from "api-types";
import { useState } from "preact/hooks";

import { may } from "../api";
import { change } from "../operator/status";
import { Prose } from "../operator/words";
import { t } from "../texts";
import {
  Button,
  Checkbox,
  Dialog,
  Disclosure,
  Field,
  Input,
  Menu,
  Notice,
  confirm,
  openDialog,
  toast,
} from "../ui";
import { compareAll } from "./comparison";
import { CaField, askFollow, askWay, showOutcome } from "./pairing";

/** The server first answers what may be missing. Only who has seen that can agree. */
function PromoteDialog({ site, onClose }: { site: SiteStatus; onClose: () => void }) {
  const [url, setUrl] = useState("");
  const [ca, setCa] = useState("");
  const [missing, setMissing] = useState<string[] | undefined>(undefined);
  const [agreed, setAgreed] = useState(false);
  const submit = async () => {
    const answer = await change("POST /v1/site/promote", {
      url: url.trim(),
      ca: ca.trim(),
      agreed,
    });
    setMissing(answer.missing);
    if (!answer.done) return false;
    toast(t.sites.promoted);
    showOutcome(answer);
    return true;
  };
  return (
    <Dialog
      title={t.sites.askPromote}
      description={site.nothing_missing ? t.sites.promoteWhole : t.sites.promoteMeans}
      submit={t.sites.promote}
      danger={missing !== undefined}
      disabled={missing !== undefined && !agreed}
      onSubmit={submit}
      onClose={onClose}
    >
      <Field optional label={t.sites.nextAddress} hint={t.sites.nextAddressHint}>
        <Input inputMode="url" placeholder={t.sites.addressSample} value={url} onChange={setUrl} />
      </Field>
      <Disclosure title={t.store.advanced}>
        <CaField value={ca} onChange={setCa} />
      </Disclosure>
      {missing && (
        <>
          <Notice alert tone="warning" title={t.sites.mayLack}>
            <ul class="sites-list">
              {missing.map((text) => (
                <li>
                  <Prose text={text} />
                </li>
              ))}
            </ul>
          </Notice>
          <Checkbox label={t.sites.agree} checked={agreed} onChange={setAgreed} />
        </>
      )}
    </Dialog>
  );
}

function askHandOver(site: SiteStatus, off: boolean): void {
  void confirm({
    title: off ? t.sites.askTakeBack : t.sites.askHandOver,
    body: off ? t.sites.takeBackMeans : t.sites.handOverMeans,
    action: off ? t.sites.takeBack : t.sites.handOver,
    run: async () => {
      if (!off && !site.is_silent) await compareAll(site.remote);
      await change("POST /v1/site/hand-over", { off });
    },
  });
}

function askUnpair(): void {
  void confirm({
    title: t.sites.askUnpair,
    body: t.sites.unpairMeans,
    action: t.sites.unpair,
    danger: true,
    run: async () => showOutcome(await change("POST /v1/site/unpair", {})),
  });
}

/** The most likely one comes first. */
function stepsOf(site: SiteStatus) {
  const askPromote = () =>
    void openDialog((close) => <PromoteDialog site={site} onClose={close} />);
  const step = (action: AdminAction, label: string, onSelect: () => void) =>
    may(action) && { label, onSelect };
  const lead = step("admin:PairSite", site.role === "alone" ? t.sites.lead : t.sites.leadAnew, () =>
    askWay(site, true),
  );
  const follow = step(
    "admin:PairSite",
    site.role === "second" ? t.sites.followAnew : t.sites.follow,
    () => askFollow(site),
  );
  const way = step("admin:SetSite", t.sites.changeWay, () => askWay(site, false));
  const promote = step("admin:PromoteSite", t.sites.promote, askPromote);
  const unpair = step("admin:UnpairSite", t.sites.unpair, askUnpair);
  const handOver = step("admin:HandOverSite", t.sites.handOver, () => askHandOver(site, false));
  const takeBack = step("admin:HandOverSite", t.sites.takeBack, () => askHandOver(site, true));
  const ofRole: Record<string, (typeof lead)[]> = {
    alone: [lead, follow],
    first: [site.last_heard !== null && !site.ended && handOver, lead, way, follow, unpair],
    second: [promote, follow, unpair],
    replaced: [follow, promote],
  };
  return (ofRole[site.role] ?? [takeBack, way, follow, promote]).filter((one) => one !== false);
}

export function Steps({ site }: { site: SiteStatus }) {
  const steps = stepsOf(site);
  const shown = site.role === "alone" ? 2 : 1;
  const isDue =
    site.role === "second" ? site.nothing_missing : ["alone", "replaced"].includes(site.role);
  return (
    <>
      {steps.slice(0, shown).map(({ label, onSelect }, at) => (
        <Button key={label} kind={isDue && at === 0 ? "primary" : undefined} onClick={onSelect}>
          {label}
        </Button>
      ))}
      {steps.length > shown && <Menu label={t.sites.moreSteps} items={steps.slice(shown)} />}
    </>
  );
}
