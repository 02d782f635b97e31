// The fields about users, keys, policies, groups and providers. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutUsers = R"(
UserRequest UserWithPair UserInfo KeyRequest KeyWithPair NewKeyPair ChosenKey RevokeRequest
  name: The name of the user.
  access_key_id: The id of the key pair.
  secret_access_key: The secret of the key pair. It cannot be read again.
NewKeyPair ChosenKey
  warning: Policies give access to an earlier user of this name, which the new one does not get.
EndedKeys MadeKey
  made_keys: The keys that were made with those that have ended. They stay.
  deleted_made_keys: The keys that were made with it, and are deleted too.
  access_key_id: The id of the key pair.
  user: The name of its user.
  key_name: What the key is for. Empty: it has no name.
  created: When the key was made.
EnabledUser
  keeps_sessions_ended: Sessions, temporary keys and links from before stay ended. From level 14 on.
  refuses_signature_v2: This node refuses links with signature version 2, whose age it can only estimate.
KeyRequest KeyWithPair KeyLimitsInfo UserKey
  expires: When the key ends: `2030-01-31` or `2030-01-31T12:00:00Z`. Without it: never.
  policy: A policy, as JSON inside a string. The key may do only what both it and its user allow.
  inactive: The key is switched off.
KeyRequest KeyWithPair KeyRenaming UserKey
  key_name: What the key is for, in up to 64 characters. Empty: it has no name.
UserKeysRequest
  user: Only the keys of this user.
  made_by: Only the keys that were made with this one, directly or through others. It may be deleted.
UserKeyList UserKey KeyRenaming
  keys: The lasting keys, by user, the oldest first. Not those of root.
  access_key_id: The id of the key pair.
  user: The name of its user.
  created: When the key was made.
  use: What this cluster knows of its use.
  made_by: The key with which it was made, or given its secret. Absent for a command on a node, and below level 20.
KeyUseInfo
  last: When it was last used. This can be 15 minutes behind.
  service [s3|iam|sts|admin|console]: What it was used for then.
  none_since: It has not been used here since then, and no earlier use is known.
  never: It has not been used since it was made. False if that is not known.
UserList UserInfo
  users: All users but root, by name.
  user_id: It tells users apart who had the same name.
  disabled: The user's requests are refused.
  created: When the user was made.
  access_key_ids: The ids of the user's key pairs.
  key_limits: By access key id, for the keys that have any limit.
Noted
  note: A consequence that you should know of.
EntityRequest
  name: The name of the policy or group, or the URL of the provider.
PolicyList PolicyInfo PolicyRequest
  policies: The built-in and the stored policies.
  name: The name of the policy.
  document: The policy, as JSON inside a string.
  built_in: It comes with Hamster, and cannot be changed.
  users: The users that have it. AttachPolicy changes them.
  groups: The groups that have it. AttachPolicy changes them.
  roles: The roles that have it.
AttachRequest
  name: The name or ARN of the policy.
  user: The user who gets or loses it.
  group: The group that gets or loses it, in place of a user.
PolicyTestRequest PolicyVerdict
  user: The user who would ask.
  action: Such as `s3:GetObject`.
  resource: A bucket, BUCKET/KEY, or an ARN. An admin action needs none.
  context: Pairs of a condition key and its value.
  allowed: The request would be allowed.
  why: What decides it, for people.
GroupList GroupInfo MembershipRequest
  groups: All groups.
  name: The name of the group.
  users: The names of its members.
  policies: The names of its attached and inline policies.
  user: The user who joins or leaves.
ProviderList ProviderInfo ProviderRequest
  providers: All OpenID providers.
  name: The URL of the provider: the issuer of its tokens.
  arn: How trust policies name it.
  audiences: All audiences whose tokens are accepted.
  approved: Root has approved it, so it is in use.
  sign_on: How it signs people in to the console. Absent: it does not.
ProviderInfo
  keys [fetched|given]: Where its public keys come from.
  token_rules: Which policies its tokens get without a role. Absent: they need a role.
ProviderRequest
  keys: A JWK set, as JSON inside a string. Empty: nodes fetch it. What a listing shows keeps it.
  keep_keys: Leave the keys as they are, in place of `keys`.
  force: Approve it although everybody who has an account there could take a role.
  token_rules: Which policies its tokens get without a role. Left out: the rules stay.
TokenRuleInfo
  audience: The rule is for its tokens. Empty: each audience, and the console's client.
  policy_claim: The claim that has the names of a token's policies.
  policies: In place of a claim: the names of the policies that every token gets.
SignOnInfo SignOnChange
  client_id: The console's client at the provider. An empty one ends single sign-on.
  client_secret: The secret of this client. Empty: it is a public client.
  has_client_secret: The client has a secret.
  roles: The roles that people can get, in the order in which they are tried.
  scopes: The scopes to ask for, with spaces between them. Empty: the usual ones.
  label: The name on the sign-in page. Empty: the host.
)";

}  // namespace hamster::admin
