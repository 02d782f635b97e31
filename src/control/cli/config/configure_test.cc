#include "cli/config/configure.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <boost/json/parse.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "cli/config/names.h"
#include "cli/config/root_keys.h"
#include "cli/run.h"
#include "cli/verbs.h"
#include "node/data_dir.h"

namespace hamster::cli::configure_test {
namespace {

using Words = std::vector<std::string>;

class Configuration : public ::testing::Test {
  protected:
    void SetUp() override { ASSERT_NE(::mkdtemp(home.data()), nullptr); }
    void TearDown() override { std::filesystem::remove_all(home); }

    std::string save(const std::string& name, const std::string& content) {
        std::ofstream(home + "/" + name, std::ios::binary) << content;
        return home + "/" + name;
    }
    Terminal terminal() {
        Terminal made{out, err, [this](const char* name) {
                          const auto found = env.find(name);
                          return found == env.end() ? nullptr : found->second.c_str();
                      }};
        made.default_config = home + "/hamster.conf";
        made.variables.reserve(env.size());
        for (const auto& [name, value] : env) made.variables.push_back(name);
        return made;
    }
    Result<Args> args_of(const Words& words) {
        TRY_ASSIGN(const Match match, find_verb(verbs(), words));
        TRY_ASSIGN(Args args, parse(*match.verb, std::span(words).subspan(match.words)));
        TRY_ASSIGN(const Terminal configured, configure(*match.verb, &args, terminal()));
        seen = configured.env;
        return args;
    }
    std::string value(const Words& words, std::string_view flag) {
        const auto args = args_of(words);
        return args ? args->value(flag).value_or("not set") : args.error().context;
    }
    // All that `config check` prints.
    std::string check(int code, Words words = {}) {
        out.str("");
        err.str("");
        words.insert(words.begin(), {"config", "check", "-data-dir", home});
        env["HAMSTER_DATA_DIR"] = home;  // so that a default file without one applies
        Terminal made = terminal();
        EXPECT_EQ(run(words, made), code) << out.str() << err.str();
        env.erase("HAMSTER_DATA_DIR");
        return out.str() + err.str();
    }
    std::string root() {
        const auto pairs = root_keys(args_of({"serve"}).value());
        if (!pairs) return pairs.error().context;
        return pairs->back().access_key_id + " " + pairs->back().secret_access_key;
    }

    std::string home = (std::filesystem::temp_directory_path() / "hamster-conf-XXXXXX").string();
    std::map<std::string, std::string> env{{"HAMSTER_ACCESS_KEY_ID", "root"},
                                           {"HAMSTER_SECRET_ACCESS_KEY", "hush-hush-hush"}};
    Terminal::Lookup seen;
    std::ostringstream out;
    std::ostringstream err;
};

#define EXPECT_SAYS(text, part) EXPECT_THAT(text, ::testing::HasSubstr(part))

TEST_F(Configuration, FlagThenVariableThenFileThenDefault) {
    EXPECT_EQ(value({"serve"}, "log-level"), "info");
    save("hamster.conf", "log-level = error\n");
    env["HAMSTER_LOG_LEVEL"] = "";
    EXPECT_EQ(value({"serve"}, "log-level"), "error");
    env["HAMSTER_LOG_LEVEL"] = "warn\r";
    EXPECT_EQ(value({"serve"}, "log-level"), "warn");
    EXPECT_EQ(value({"serve", "-log-level", "debug"}, "log-level"), "debug");
}

TEST_F(Configuration, ALineThatAVariableOverridesIsReported) {
    save("hamster.conf", "request-limit = 1-3\n");
    env["HAMSTER_REQUEST_LIMIT"] = "1-4";
    EXPECT_EQ(value({"serve"}, "request-limit"), "1-4");
    EXPECT_SAYS(check(0), "has no effect: HAMSTER_REQUEST_LIMIT wins");
    EXPECT_SAYS(check(0, {"-json"}),
                R"("variable":"HAMSTER_REQUEST_LIMIT","value":"1-4","source":"variable")");
}

TEST_F(Configuration, ChoicesCountInAnyCase) {
    save("hamster.conf", "log-level = INFO\nconsole = None\nlog-format = Human\n");
    env["HAMSTER_ADMIN"] = "NONE";
    EXPECT_SAYS(check(0, {"-request-limit", "Off"}), "takes these settings");
    EXPECT_SAYS(check(0, {"-config", "NONE"}), "File: none");
}

TEST_F(Configuration, TheDestinationsOfAlertsAreCheckedAndNeverShown) {
    env["HAMSTER_ALERT"] = "text+https://alerts.example/hush";
    env["HAMSTER_HEARTBEAT"] = "https://checks.example/hush";
    EXPECT_FALSE(check(0).contains("hush"));
    // A warning names the files at the top of the data directory, so the program lies in a folder.
    std::filesystem::create_directory(home + "/bin");
    env["HAMSTER_ALERT"] = save("bin/hush", "#!/bin/sh\n");
    const std::string refusal = check(kExitUsage);
    EXPECT_SAYS(refusal, "cannot run a program");
    EXPECT_FALSE(refusal.contains("hush"));
    std::filesystem::permissions(env["HAMSTER_ALERT"], std::filesystem::perms::owner_all);
    EXPECT_SAYS(check(0), "takes these settings");
    env["HAMSTER_HEARTBEAT"] = env["HAMSTER_ALERT"];
    EXPECT_SAYS(check(kExitUsage), "-heartbeat: the URL does not begin");
}

TEST_F(Configuration, EveryFlagOfServeIsASettingOrRefusedByName) {
    std::set<std::string> refused;
    for (const Flag& flag : serve_flags()) {
        const std::string name(flag.name);
        const std::string text = flag.value.empty() ? "on" : "/x";
        for (const bool is_in_file : {false, true}) {
            env = {{variable_of(name), is_in_file ? "" : text}};
            save("hamster.conf", is_in_file ? name + " = " + text : "");
            const auto args = args_of({"serve"});
            ASSERT_EQ(args.has_value(), !flag.is_flag_only) << name;
            if (args) {
                EXPECT_EQ(args->value(name), flag.value.empty() ? "" : text) << name;
                continue;
            }
            EXPECT_SAYS(args.error().context, "-" + name + " gives up data");
            EXPECT_SAYS(args.error().context, is_in_file ? "line 1" : variable_of(name));
            refused.insert(name);
        }
    }
    EXPECT_EQ(refused,
              (std::set<std::string>{"accept-lost-segments", "lifecycle-day", "replaces"}));
}

TEST_F(Configuration, NoTwoSettingsHaveOneName) {
    for (const SettingName& setting : setting_names()) {
        EXPECT_EQ(find_written_setting(setting.in_file()), &setting) << setting.variable;
    }
}

TEST_F(Configuration, ASwitchCanBeTurnedOffAgain) {
    save("hamster.conf", "access-log = Yes\nno-s3 = 1\n");
    EXPECT_TRUE(args_of({"serve"})->is_on("access-log"));
    EXPECT_FALSE(args_of({"serve", "-access-log=false"})->is_on("access-log"));
    EXPECT_FALSE(args_of({"serve", "-s3", "127.0.0.1:1"})->is_on("no-s3"));
    env["HAMSTER_S3"] = ":9000";  // as in the image
    EXPECT_TRUE(args_of({"serve"})->is_on("no-s3"));
    env["HAMSTER_ACCESS_LOG"] = "OFF";
    EXPECT_FALSE(args_of({"serve"})->is_on("access-log"));
    env["HAMSTER_ACCESS_LOG"] = "maybe";
    EXPECT_SAYS(check(2), "HAMSTER_ACCESS_LOG: -access-log is a switch: say true or false");
}

TEST_F(Configuration, TheFileIsReadAsPeopleSaveIt) {
    using namespace std::string_literals;
    for (const std::string& text :
         {"zone = a"s, "\xEF\xBB\xBFzone=a\r\n"s, "# x\r; y\r\r\t zone\t=\ta \r"s,
          "\xFF\xFEz\0o\0n\0e\0=\0a\0\r\0\n\0"s, "export HAMSTER_ZONE='a'  # rack\n"s,
          "Zone = \"a\"\n"s, "--zone=a # rack\n"s, "zone =\nzone = a\nhamster_zone = a\n"s}) {
        save("hamster.conf", text);
        EXPECT_EQ(value({"init"}, "zone"), "a") << text;
    }
    save("hamster.conf", "data-dir = my data#1\n");
    EXPECT_EQ(value({"status"}, "data-dir"), home + "/my data#1");
}

TEST_F(Configuration, MistakesInTheFileAreToldWithTheirLineAndWithoutSecrets) {
    const std::pair<std::string, std::string> cases[] = {
        {"tls-crt = x", "there is no setting tls-crt: did you mean tls-cert?"},
        {"port = 9000", "there is no setting port: did you mean s3?"},
        {"limit = off", "there is no setting limit: did you mean request-limit?"},
        {"colour = red", "there is no setting colour."},
        {"hushhush==", "there is no setting of this name"},
        {"hushhush", "write NAME=VALUE"},
        {"join-secret: hush", "write NAME=VALUE"},
        {"[server]", "write NAME=VALUE"},
        {"join-secret = 'hush", "the quotes do not match"},
        {"region = \u201Ceu\u201D", "the quotes are curly"},
        {"region\u00A0= eu", "there is a no-break space beside the name"},
        {"region =\u00A0eu", "there is a no-break space beside the value"},
        {"tls-key = ~/key", "~ and $ are not expanded"},
        {"ZONE = b", "zone has another value in " + home + "/hamster.conf, line 1"}};
    for (const auto& [line, wanted] : cases) {
        save("hamster.conf", "zone = a\n" + line);
        const std::string said_all = check(2);
        EXPECT_SAYS(said_all, "hamster.conf, line 2: " + wanted);
        EXPECT_FALSE(said_all.contains("hush")) << said_all;
    }
    EXPECT_SAYS(check(2, {"-config", home + "/absent"}), "-config: " + home + "/absent cannot be");
}

TEST_F(Configuration, AWrongValueIsToldWithItsSource) {
    save("hamster.conf", "\ncapacity = much\nregion = eu\n");
    EXPECT_SAYS(check(2), "\n-capacity comes from " + home + "/hamster.conf, line 2\n");
    EXPECT_FALSE(err.str().contains("region"));
    save("hamster.conf", "log-format = xml\n");
    EXPECT_SAYS(check(2), "HAMSTER_LOG_FORMAT comes from " + home);
    env["HAMSTER_SHED_STATUS"] = "404";
    EXPECT_SAYS(check(2, {"-config", "none"}), "-shed-status comes from HAMSTER_SHED_STATUS");
    env.erase("HAMSTER_SHED_STATUS");
    for (const std::string& file : {home, home + "/absent"}) {
        EXPECT_SAYS(check(2, {"-config", "none", "-root-key-file", file}), "cannot be read");
    }
}

TEST_F(Configuration, TheDefaultFileIsOnlyForItsOwnDataDirectory) {
    const std::string file = save("hamster.conf", "data-dir = " + home + "/a\nzone = a\n");
    std::filesystem::create_directory(home + "/a");
    std::filesystem::create_directory_symlink("a", home + "/link");
    for (const char* same : {"/a", "/a/", "/./a", "/link"}) {
        EXPECT_EQ(value({"serve", "-data-dir", home + same}, "zone"), "a") << same;
    }
    EXPECT_EQ(value({"serve", "-data-dir", "b"}, "zone"), "not set");
    EXPECT_EQ(value({"serve", "-data-dir", "b", "-config", file}, "zone"), "a");
    EXPECT_EQ(value({"serve", "-config", "none"}, "zone"), "not set");
    EXPECT_SAYS(check(0), "hamster.conf is not read: it is for another data directory");
    env["HAMSTER_DATA_DIR"] = "b";
    EXPECT_EQ(value({"serve"}, "zone"), "not set");
    save("hamster.conf", "zone = a\n");
    EXPECT_EQ(value({"serve"}, "zone"), "a");
    EXPECT_EQ(value({"serve", "-data-dir", "b"}, "zone"), "a");
    env.erase("HAMSTER_DATA_DIR");
    EXPECT_EQ(value({"serve", "-data-dir", "b"}, "zone"), "not set");
    EXPECT_EQ(value({"serve", "-data-dir", "/var/lib/hamster"}, "zone"), "a");
}

TEST_F(Configuration, TheFilesOfServicesImplyTheirDataDirectory) {
    save("hamster.conf", "");
    EXPECT_EQ(value({"status"}, "data-dir"), "/var/lib/hamster");
    EXPECT_EQ(value({"serve", "-config", save("d1.conf", "")}, "data-dir"), "/var/lib/hamster-d1");
    std::filesystem::create_directory(home + "/other");
    EXPECT_EQ(value({"serve", "-config", save("other/d1.conf", "")}, "data-dir"), "not set");
}

TEST_F(Configuration, AMistakeInTheFileKeepsNobodyFromARunningNode) {
    save("hamster.conf", "zoen = a\ndata-dir = /a\nnode = n1\n");
    EXPECT_EQ(value({"status"}, "data-dir"), "/a");
    EXPECT_EQ(value({"health"}, "data-dir"), "/a");
    EXPECT_EQ(value({"can-stop"}, "node"), "not set");  // another flag, of the same name
    EXPECT_SAYS(value({"serve"}, "data-dir"), "did you mean zone?");
    save("hamster.conf", "data-dri = /a\n");
    EXPECT_SAYS(value({"status"}, "data-dir"), "did you mean data-dir?");
}

TEST_F(Configuration, AnEndpointWinsOverADataDirectoryThatIsNotTyped) {
    const std::string file = save("hamster.conf", "data-dir = /a\n");
    EXPECT_EQ(value({"status", "-endpoint", "http://a.test"}, "data-dir"), "not set");
    env["HAMSTER_ENDPOINT"] = "http://a.test";
    EXPECT_EQ(value({"status", "-config", file}, "data-dir"), "/a");
    env["HAMSTER_DATA_DIR"] = "/b";
    EXPECT_EQ(value({"status"}, "data-dir"), "not set");
    EXPECT_EQ(value({"serve"}, "data-dir"), "/b");
    EXPECT_SAYS(value({"accept-time"}, "data-dir"), "HAMSTER_ENDPOINT is set");
    EXPECT_EQ(value({"accept-time", "-data-dir", "/c"}, "data-dir"), "/c");
}

TEST_F(Configuration, SecretsComeFromFilesAndFromTheFile) {
    save("secret", "\xEF\xBB\xBFhush one\r\n");
    save("hamster.conf",
         "join-secret-file = secret\ntoken-file = secret\nvault-token = hush2\n"
         "old-vault-token-file = /old\n");
    EXPECT_EQ(value({"join"}, "token"), "hush one");
    EXPECT_STREQ(seen("HAMSTER_JOIN_SECRET"), "hush one");
    EXPECT_STREQ(seen("VAULT_TOKEN"), "hush2");
    EXPECT_STREQ(seen("OLD_VAULT_TOKEN_FILE"), "/old");
    env["OLD_VAULT_TOKEN"] = env["HAMSTER_JOIN_SECRET"] = "hush3";
    ASSERT_TRUE(args_of({"serve"}));
    EXPECT_STREQ(seen("HAMSTER_JOIN_SECRET"), "hush3");
    EXPECT_EQ(seen("OLD_VAULT_TOKEN_FILE"), nullptr);
    env["HAMSTER_JOIN_SECRET_FILE"] = home + "/secret";
    EXPECT_SAYS(check(2), "HAMSTER_JOIN_SECRET and HAMSTER_JOIN_SECRET_FILE are both set");
    env.erase("HAMSTER_JOIN_SECRET");
    save("secret", "hush\nhush\n");
    EXPECT_SAYS(check(2), "has several lines");
    save("secret", "\n");
    EXPECT_SAYS(check(2), "HAMSTER_JOIN_SECRET_FILE: the file that it names is empty");
    env["HAMSTER_JOIN_SECRET_FILE"] = "hush-in-the-wrong-place";
    EXPECT_FALSE(check(2).contains("hush"));
}

TEST_F(Configuration, MiniosPairCountsWhenOursIsNotSet) {
    env["MINIO_ROOT_USER"] = env["MINIO_ROOT_PASSWORD"] = "minioadmin";
    EXPECT_EQ(root(), "root hush-hush-hush");
    EXPECT_SAYS(check(0), "MINIO_ROOT_PASSWORD, MINIO_ROOT_USER have no effect");
    env.erase("HAMSTER_SECRET_ACCESS_KEY");
    EXPECT_SAYS(root(), "HAMSTER_SECRET_ACCESS_KEY is not set");
    env.erase("HAMSTER_ACCESS_KEY_ID");
    EXPECT_SAYS(root(), "MINIO_ROOT_USER and MINIO_ROOT_PASSWORD is well known");
    EXPECT_SAYS(root(), "-allow-weak-keys");
    env["HAMSTER_ALLOW_WEAK_KEYS"] = "true";
    env["MINIO_ROOT_PASSWORD_FILE"] = home + "/password";
    EXPECT_EQ(root(), "minioadmin minioadmin");
    save("password", "short\n");
    EXPECT_EQ(root(), "minioadmin short");
    env.erase("HAMSTER_ALLOW_WEAK_KEYS");
    EXPECT_SAYS(root(), "the content of MINIO_ROOT_PASSWORD_FILE is shorter");
}

TEST_F(Configuration, RootsKeysAreReadAgainOnlyFromFiles) {
    EXPECT_FALSE(root_key_reader(args_of({"serve"}).value()));
    env = {{"HAMSTER_ACCESS_KEY_ID_2_FILE", save("id", "")},
           {"HAMSTER_SECRET_ACCESS_KEY_2_FILE", save("secret", "")}};
    save("hamster.conf", "access-key-id = a\nsecret-access-key = the first one\n");
    const RootKeyReader read = root_key_reader(args_of({"serve"}).value());
    EXPECT_EQ(read().value(), (admin::RootCredentials{{"a", "the first one"}}));
    save("hamster.conf", "access-key-id = a\nsecret-access-key = the second one\n");
    save("id", "b\n");
    EXPECT_FALSE(read());
    save("secret", "the third one\n");
    EXPECT_EQ(read().value(),
              (admin::RootCredentials{{"a", "the second one"}, {"b", "the third one"}}));
}

TEST_F(Configuration, UnknownVariablesGetAWarningUnlessKubernetesSetsThem) {
    for (const std::string service : {"HAMSTER", "HAMSTER_S3", "HAMSTER_ADMIN", "MINIO"}) {
        env[service + "_PORT"] = env[service + "_PORT_9000_TCP"] = "tcp://10.0.0.1:9000";
        for (const char* end :
             {"_SERVICE_HOST", "_SERVICE_PORT", "_SERVICE_PORT_S3", "_PORT_9000_TCP_ADDR",
              "_PORT_9000_TCP_PORT", "_PORT_53_UDP_PROTO"}) {
            env[service + end] = "x";
        }
    }
    env["HAMSTER_FLAGS"] = "-access-log";
    save(std::string(node::kFormatFile), "");
    EXPECT_FALSE(check(0).contains("Warning")) << out.str();
    env["HAMSTER_REGOIN"] = env["HAMSTER_PORT"] = env["MINIO_DOMAIN"] = "hush";
    env["MINIO_KMS_SECRET_KEY"] = env["MINIO_KMS_AUTO_ENCRYPTION"] = "hush";
    const std::string all = check(0);
    EXPECT_SAYS(all, "HAMSTER_REGOIN has no effect: did you mean HAMSTER_REGION?");
    EXPECT_SAYS(all, "HAMSTER_PORT has no effect: did you mean HAMSTER_S3?");
    EXPECT_SAYS(all, "MINIO_DOMAIN has no effect: set HAMSTER_DOMAIN");
    EXPECT_SAYS(all, "MINIO_KMS_AUTO_ENCRYPTION, MINIO_KMS_SECRET_KEY have no effect: to encrypt");
    EXPECT_FALSE(all.contains("hush"));
}

TEST_F(Configuration, CheckRefusesWhatServeCouldNotOpen) {
    EXPECT_SAYS(check(2, {"-s3", "0.0.0.0:9000", "-admin", "127.0.0.1:9000"}),
                "-s3 and -admin both use port 9000");
    EXPECT_SAYS(check(2, {"-s3", "127.0.0.1:9000", "-listen", ":9000"}), "both use port 9000");
    check(0, {"-s3", "127.0.0.1:9000", "-admin", "127.0.0.2:9000"});
    EXPECT_SAYS(check(2, {"-s3", "9000"}), "write :9000 or 127.0.0.1:9000");
    std::filesystem::create_directory(home + "/.minio.sys");
    EXPECT_SAYS(check(2), "belongs to MinIO");
}

TEST_F(Configuration, RootsKeysThatAreNotWhatTheySeemGetAWarning) {
    env["HAMSTER_SECRET_ACCESS_KEY"] = "hush-hush-hush\r";
    EXPECT_SAYS(check(0), "HAMSTER_SECRET_ACCESS_KEY holds a carriage return");
    env["HAMSTER_SECRET_ACCESS_KEY"] = "\"hush-hush-hush\"";
    EXPECT_SAYS(check(0), "HAMSTER_SECRET_ACCESS_KEY is in quotes");
    EXPECT_FALSE(out.str().contains("hush"));
    save("keys", "HAMSTER_ACCESS_KEY_ID=a\nHAMSTER_SECRET_ACCESS_KEY=hush-hush-hush\n");
    const std::string file = save("own.conf", "root-key-file = keys\nsecret-access-key = hush\n");
    EXPECT_SAYS(check(0, {"-config", file}), "line 2 has no effect: root's keys come from");
    env = {{"MINIO_ROOT_USER", "admin"}};
    EXPECT_SAYS(root(), "set MINIO_ROOT_PASSWORD");
}

TEST_F(Configuration, ALongerOrShorterNameLeadsToOurs) {
    const std::pair<std::string, std::string> cases[] = {{"console-address", "console"},
                                                         {"HAMSTER_TLS_CERT_FILE", "tls-cert"},
                                                         {"alert-fil", "alert-file"},
                                                         {"HAMSTER_MASTER_KEY", "master-key-file"},
                                                         {"HAMSTER_DEFAULT_BUCKETS", "buckets"}};
    for (const auto& [written, ours] : cases) {
        EXPECT_EQ(nearest_setting(written), find_written_setting(ours)) << written;
    }
}

TEST_F(Configuration, CheckTellsEachSourceAndNoSecret) {
    const std::string file = save("hamster.conf", "zone = a\nregion = eu\nvault-token = hush\n");
    std::filesystem::permissions(file, std::filesystem::perms::all);
    env["HAMSTER_REGION"] = "us";
    const std::string text = check(0, {"-json", "-node", "n1"});
    EXPECT_FALSE(text.contains("hush"));
    // `serve` would refuse to join with this token, from this directory.
    EXPECT_FALSE(check(2, {"-token", "hush"}).contains("hush"));
    EXPECT_FALSE(check(2, {"-token", "hush", "-json"}).contains("hush"));
    EXPECT_SAYS(text, "line 2 has no effect: HAMSTER_REGION wins");
    EXPECT_SAYS(text, "line 3 has a secret, and all users may read this file");
    std::map<std::string, std::string> rows;
    const boost::json::value json = boost::json::parse(text);
    for (const auto& row : json.at("settings").as_array()) {
        const auto field = [&row](const char* name) {
            return std::string(row.at(name).as_string());
        };
        rows[field("name")] = field("value") + " " + field("source") + " " + field("from");
    }
    EXPECT_EQ(rows["node"], "n1 flag -node");
    EXPECT_EQ(rows["region"], "us variable HAMSTER_REGION");
    EXPECT_EQ(rows["zone"], "a file " + file + ", line 1");
    EXPECT_EQ(rows["admin"], "127.0.0.1:10000 default ");
    EXPECT_EQ(rows["secret-access-key"], "(hidden) variable HAMSTER_SECRET_ACCESS_KEY");
    EXPECT_SAYS(check(2, {"-tls-cert", file, "-tls-key", file}), "TLS (-tls-cert, -tls-key)");
}

TEST_F(Configuration, DevelopmentTurnsOnTheSwitchesThatNobodyTurnedOff) {
    const Words serve{"serve", "-data-dir", home};
    EXPECT_EQ(value(serve, "allow-weak-keys"), "not set");
    env["HAMSTER_DEVELOPMENT"] = "true";
    for (const char* flag : {"allow-weak-keys", "same-device", "console-allow-http"})
        EXPECT_EQ(value(serve, flag), "") << flag;
    env["HAMSTER_ALLOW_WEAK_KEYS"] = "false";
    EXPECT_EQ(value(serve, "allow-weak-keys"), "not set");
    env["HAMSTER_DEVELOPMENT"] = "false";
    EXPECT_EQ(value(serve, "same-device"), "not set");
}

}  // namespace
}  // namespace hamster::cli::configure_test
