hamster_room(crypto
    SOURCES body_cipher.cc body_key.cc certificate.cc certificate_identity.cc certificate_issue.cc
            certificate_pem.cc cluster_secret.cc crc.cc crc_fold.cc digest.cc gcm.cc hmac.cc
            join_token.cc key.cc key_wrapper.cc random.cc seal.cc secret_ring.cc stretch.cc
            web_signature.cc xxhash_state.cc
    DEPS hamster_runtime ext_openssl)
hamster_test(crypto
    SOURCES body_cipher_test.cc body_key_test.cc certificate_test.cc cluster_secret_test.cc
            crc_test.cc digest_test.cc join_token_test.cc key_wrapper_test.cc random_test.cc
            seal_test.cc secret_ring_test.cc
    DEPS ext_rapidcheck)
hamster_fuzz(crypto SOURCE seal_fuzz.cc DEPS hamster_crypto)
hamster_fuzz(certificate SOURCE certificate_fuzz.cc DEPS hamster_crypto)
hamster_fuzz(join_token SOURCE join_token_fuzz.cc DEPS hamster_crypto)
