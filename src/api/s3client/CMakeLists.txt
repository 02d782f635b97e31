hamster_module(s3client
    SOURCES responses.cc client.cc listings.cc objects.cc
    DEPS hamster_s3 hamster_http ext_pugixml)
hamster_test(s3client SOURCES responses_test.cc client_test.cc listings_test.cc objects_test.cc)
hamster_fuzz(s3client SOURCE answers_fuzz.cc DEPS hamster_s3client)
