// Implements the `mc admin policy` requests that create, remove, show and list policies. MinIO's
// "canned policies" are Hamster's managed IAM policies; this file translates their names and
// documents. Requests are authorized and planned in a `Scene` (mcadmin/people/scene.h). Attaching
// policies is in mcadmin/people/holdings.h.
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

// Returns the name by which MinIO's clients know the policy with this ARN.
std::string name_of_arn(std::string_view arn);
// Finds a policy by such a name or by its ARN. Returns a blank() entity if there is none.
Outcome<Entity> find_policy(const Scene& scene, const std::string& name);
// Converts a stored policy document to the form that MinIO's clients can parse.
json::object document_json(std::string_view stored);

Outcome<> put_policy(Scene& scene, const std::string& name, std::string_view document);
Outcome<> remove_policy(Scene& scene, const std::string& name);
Outcome<> show_policy(Scene& scene, const std::string& name, std::string_view version);
Outcome<> list_policies(Scene& scene);

}  // namespace hamster::mcadmin::people
