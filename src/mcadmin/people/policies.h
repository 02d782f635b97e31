// MinIO's canned policies, which are our managed ones.
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

// What MinIO's clients call the policy with this ARN.
std::string name_of_arn(std::string_view arn);
// By such a name, or by its ARN. Blank if there is none.
Outcome<Entity> find_policy(const Scene& scene, const std::string& name);
// As MinIO's clients read it.
json::object document_json(std::string_view stored);

Outcome<> put_policy(Scene& scene, const std::string& name, std::string_view document);
Outcome<> remove_policy(Scene& scene, const std::string& name);
Outcome<> show_policy(Scene& scene, const std::string& name, std::string_view version);
Outcome<> list_policies(Scene& scene);

}  // namespace hamster::mcadmin::people
