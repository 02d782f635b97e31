hamster_module(rpc
    SOURCES frame.cc hello.cc pending_calls.cc connection.cc connection_serve.cc peers.cc body_links.cc
    DEPS hamster_meta)
hamster_test(rpc SOURCES frame_test.cc connection_test.cc damage_test.cc peers_test.cc real_test.cc
    body_links_test.cc)
hamster_fuzz(rpc_frame SOURCE frame_fuzz.cc DEPS hamster_rpc)
