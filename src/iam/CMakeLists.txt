hamster_room(iam
    SOURCES access_keys.cc call.cc change.cc entities.cc entity_xml.cc fault.cc gifts.cc giving.cc groups.cc
            held_policies.cc key_names.cc key_origins.cc namesakes.cc open_roles.cc parameters.cc policy_names.cc
            keys.cc logged.cc managed_policies.cc operations.cc provider_keys.cc providers.cc rules.cc service.cc
            sessions.cc stops.cc sts.cc tags.cc token_rules.cc web_token.cc
    COLD .
    DEPS hamster_s3 ext_boost_json)
hamster_fuzz(web_token SOURCE web_token_fuzz.cc DEPS hamster_iam)
