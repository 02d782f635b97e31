// Users, groups, policies, roles, providers, and one's own keys.
import "./access.css";

import { useLayoutEffect } from "preact/hooks";

import { go, links } from "../router";
import { t } from "../texts";
import { Empty, NotFound, Page } from "../ui";
import { GroupPage, Groups } from "./groups";
import { partsOfUser } from "./listing";
import { Policies, PolicyPage } from "./policies";
import { ProviderPage } from "./provider_page";
import { Providers } from "./providers";
import { RolePage, Roles } from "./roles";
import { ClusterSettings } from "./settings";
import { SignOnGuide } from "./sign_on_guide";
import { UserPage } from "./user_page";
import { Users } from "./users";

export { ClientSettings } from "./client_settings";
export { MyKeys } from "./my_keys";
export { NewPair, NewPairDialog } from "./new_pair";
export { isAccessInMenu } from "./rights";

function FirstPart() {
  const [first] = partsOfUser();
  useLayoutEffect(() => {
    if (first) go(links.access(first), { replace: true });
  }, [first]);
  if (first) return null;
  return (
    <Page title={t.access.title}>
      <Empty icon="lock" title={t.access.noRights}>
        {t.access.noRightsHint}
      </Empty>
    </Page>
  );
}

export function Access({ path: [part, ...rest] }: { path: readonly string[] }) {
  const name = rest.join("/");
  switch (part) {
    case undefined:
      return <FirstPart />;
    case "users":
      return name ? <UserPage key={name} name={name} /> : <Users />;
    case "groups":
      return name ? <GroupPage key={name} name={name} /> : <Groups />;
    case "policies":
      return name ? <PolicyPage key={name} id={name} /> : <Policies />;
    case "roles":
      return name ? <RolePage key={name} name={name} /> : <Roles />;
    case "providers":
      return name ? <ProviderPage key={name} name={name} /> : <Providers />;
    case "sign-on":
      return name ? <NotFound /> : <SignOnGuide />;
    case "settings":
      return name ? <NotFound /> : <ClusterSettings />;
    default:
      return <NotFound />;
  }
}
