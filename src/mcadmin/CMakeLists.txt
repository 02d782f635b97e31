hamster_room(mcadmin
    SOURCES
        call.cc config_line.cc door.cc key_queue.cc route.cc
        routes/quotas.cc routes/server.cc routes/webhooks.cc
    COLD .
    DEPS hamster_admin)
hamster_fuzz(mc_admin SOURCE bodies_fuzz.cc DEPS hamster_mcadmin)
