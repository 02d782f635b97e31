// The list of OpenID providers.
import { href, links } from "../router";
import { t } from "../texts";
import { Badge, Empty, LinkButton, Loaded, useLoad, visible } from "../ui";
import { may } from "../api";
import { useChanges } from "./changes";
import { Listing, NameLink, Overview, WhenCreating } from "./listing";
import { TokenDialog } from "./provider_forms";
import { iamRights } from "./rights";
import { type Provider, bareName, listProviders, mayPutProvider } from "./role_store";

/** The guide makes a role, too. */
export function mayUseGuide(): boolean {
  return mayPutProvider() && iamRights().changes;
}

export function ApprovalBadge({ provider }: { provider: Provider }) {
  return provider.approved === false ? <Badge tone="warning">{t.access.notApproved}</Badge> : null;
}

export function Providers() {
  const load = useLoad((signal) => listProviders(signal), [], useChanges());
  const actions = mayPutProvider() && (
    <>
      <LinkButton href={href(["access", "providers"], { new: "1" })}>
        {t.access.addForPrograms}
      </LinkButton>
      {mayUseGuide() && (
        <LinkButton kind="primary" href={links.access("sign-on")}>
          {t.access.setUpSignOn}
        </LinkButton>
      )}
    </>
  );
  return (
    <Overview part="providers" about={t.access.providersAbout} actions={actions}>
      <Loaded load={load} failed={t.access.providersFailed}>
        {(providers) => (
          <Listing
            label={t.access.parts.providers}
            search={t.access.search}
            rows={providers}
            columns={[
              {
                title: t.access.provider,
                cell: (provider) => (
                  <div class="row nowrap">
                    <NameLink
                      icon="globe"
                      name={bareName(provider.name)}
                      href={links.access("providers", bareName(provider.name))}
                    />
                    <ApprovalBadge provider={provider} />
                  </div>
                ),
              },
              may("admin:ListProviders") && {
                title: t.access.signOn,
                width: "40%",
                cell: ({ sign_on }) => (
                  <span class="access-words">
                    {sign_on ? t.signIn.signOn(visible(sign_on.label)) : t.access.off}
                  </span>
                ),
              },
            ]}
            empty={
              <Empty icon="globe" title={t.access.noProviders}>
                {t.access.noProvidersHint}
              </Empty>
            }
          />
        )}
      </Loaded>
      {mayPutProvider() && (
        <WhenCreating>{(close) => <TokenDialog onClose={close} />}</WhenCreating>
      )}
    </Overview>
  );
}
