// Implements the `mc admin policy` requests that create, remove, show and list policies. MinIO's
// "canned policies" are Hamster's managed IAM policies; this file translates their names and
// documents. Requests are authorized and planned in a `PlanContext`
// (mcadmin/people/plan_context.h). Attaching policies is in mcadmin/people/attachments.h.
#pragma once

#include "mcadmin/people/plan_context.h"
#include "mcadmin/people/requests.h"

namespace hamster::mcadmin::people {

// Returns the name by which MinIO's clients know the policy with this ARN.
std::string name_of_arn(std::string_view arn);
// Finds a policy by such a name or by its ARN. Returns a blank() entity if there is none.
Outcome<Entity> find_policy(const PlanContext& plan_context, const std::string& name);
// Converts a stored policy document to the form that MinIO's clients can parse.
json::object document_json(std::string_view stored);

Outcome<> put_policy(PlanContext& plan_context, const std::string& name, std::string_view document);
Outcome<> remove_policy(PlanContext& plan_context, const std::string& name);
// `version` is that of the response format: "" for the bare document, or "2" to add its name and
// dates.
Outcome<> show_policy(PlanContext& plan_context, const std::string& name, std::string_view version);
Outcome<> list_policies(PlanContext& plan_context);

}  // namespace hamster::mcadmin::people
