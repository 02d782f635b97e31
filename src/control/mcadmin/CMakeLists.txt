hamster_module(mcadmin
    SOURCES
        call.cc config_line.cc endpoint.cc key_derivation_queue.cc route.cc
        people/service_accounts.cc people/groups.cc people/attachments.cc people/key_plans.cc
        people/policies.cc people/requests.cc people/routes.cc people/plan_context.cc people/users.cc
        routes/quotas.cc routes/server.cc routes/webhooks.cc
    COLD .
    DEPS hamster_admin)
hamster_fuzz(mc_admin SOURCE bodies_fuzz.cc DEPS hamster_mcadmin)
hamster_fuzz(mc_identities SOURCE people/requests_fuzz.cc DEPS hamster_mcadmin)
