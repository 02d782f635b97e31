#include "access/caller.h"

#include <fmt/format.h>

namespace hamster::access {

std::string root_arn(std::string_view account) {
    return fmt::format("arn:aws:iam::{}:root", account);
}

std::string user_arn(std::string_view account, std::string_view path, std::string_view name) {
    return fmt::format("arn:aws:iam::{}:user{}{}", account, path, name);
}

std::string role_arn(std::string_view account, std::string_view path, std::string_view name) {
    return fmt::format("arn:aws:iam::{}:role{}{}", account, path, name);
}

std::string role_session_arn(std::string_view account, std::string_view role,
                             std::string_view session) {
    return fmt::format("arn:aws:sts::{}:assumed-role/{}/{}", account, role, session);
}

std::string federated_user_arn(std::string_view account, std::string_view name) {
    return fmt::format("arn:aws:sts::{}:federated-user/{}", account, name);
}

}  // namespace hamster::access
