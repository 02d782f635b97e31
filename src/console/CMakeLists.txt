hamster_room(console
    SOURCES
        attempts.cc call.cc cookie.cc door.cc lent_stream.cc operation.cc replies.cc s3_route.cc
        sessions.cc
        ops/session.cc
    DEPS hamster_admin)
hamster_test(console
    SOURCES
        attempts_test.cc cookie_test.cc)

add_subdirectory(web)
