hamster_room(feed
    SOURCES
        context.cc node_stream.cc readers.cc target_secrets.cc
    DEPS hamster_s3 hamster_http ext_boost_json)
