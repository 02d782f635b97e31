"""Every step of the tests, and the layers that they make; see docs/internals/testing.md."""

import os
import zlib
from pathlib import Path

from testing.runner import Lane, Step

JOBS = int(os.environ.get("JOBS", os.cpu_count() or 2))

# Tests with real processes mostly wait, but must not wait for the CPU. What calculates takes the
# rest, and the sanitizers come last because they fail least often.
PROCESSES = Lane("processes", nice=0)
RELEASE = Lane("release build", nice=10)
SANITIZERS = Lane("sanitizers", nice=19)

BINARY = "build hamster"
CLIENTS = "install clients"
PROGRAMS = "install the programs of the long tests"
UNIT_BINARIES = "build the unit tests"
SIMULATOR = "build the simulator"
ASAN_BINARIES = "build the simulator and fuzzers with ASan"
ASAN_UNIT_BINARIES = "build the unit tests with ASan"
TSAN_BINARIES = "build with TSan"
ARM64_LIBRARIES = "install the libraries for arm64"
ARM64_BINARIES = "build for arm64"

# Fewer random cases than in the release build, where they cost a twentieth. The search for planted
# bugs runs the same code as the other random cases, so it is left to that build.
UNDER_ASAN = (
    "GTEST_FILTER='-*/CorePlantedDeathTest.*' RC_PARAMS=max_success=25 LAYOUT_SEEDS=4 "
    "APPLY_THOUSANDS=10 CRASH_STEP=5 STORM_SEEDS=25 RAFT_HUNDREDS=5 DRIVER_TENS=5 "
    "ASAN_OPTIONS=malloc_context_size=6"
)


def setting(name: str, default: int) -> int:
    return int(os.environ.get(name, default))


def build(preset: str, targets: str = "all") -> str:
    return f"scripts/build {preset} {targets}"


def pytest(arguments: str) -> str:
    """Two tests for each core keep it busy. With more, clients starve and leaders change."""
    return (
        "build/venv/bin/pytest -q -rs -p no:cacheprovider -o tmp_path_retention_policy=failed "
        f"--durations=15 -n {setting('E2E_JOBS', 2 * JOBS)} {arguments}"
    )


def processes(name: str, arguments: str, *needs: str) -> Step:
    return Step(name, PROCESSES, pytest(arguments), (BINARY, CLIENTS, *needs), "tests")


def simulation(name: str, arguments: str) -> Step:
    command = f"build/release/hamster-sim {arguments} --jobs {JOBS}"
    return Step(name, RELEASE, command, (SIMULATOR,), "simulated runs")


def under_asan(name: str, arguments: str) -> Step:
    command = f"build/asan/hamster-sim {arguments} --jobs {JOBS}"
    return Step(name, SANITIZERS, command, (ASAN_BINARIES,), "simulated runs")


def first_fresh_seed() -> int:
    """Other seeds for each state of the code, and the same ones for the same code."""
    root = Path(__file__).resolve().parents[2]
    sources = sorted([*root.glob("src/**/*.cc"), *root.glob("tests/simulation/**/*.cc")])
    return 1_000_000 + zlib.crc32(b"".join(path.read_bytes() for path in sources)) // 4


FIRST = setting("FIRST_SEED", first_fresh_seed())
SEEDS = setting("SEEDS", 300)
CLUSTER_SEEDS = setting("CLUSTER_SEEDS", 100)
DISKS_SEEDS = setting("DISKS_SEEDS", 57)
FORMING_SEEDS = setting("FORMING_SEEDS", 60)
SITES_SEEDS = setting("SITES_SEEDS", 60)
ASAN_SEEDS = setting("ASAN_SEEDS", 25)
ASAN_CLUSTER_SEEDS = setting("ASAN_CLUSTER_SEEDS", 5)
ASAN_DISKS_SEEDS = setting("ASAN_DISKS_SEEDS", 5)
ASAN_FORMING_SEEDS = setting("ASAN_FORMING_SEEDS", 3)
ASAN_SITES_SEEDS = setting("ASAN_SITES_SEEDS", 3)


def seeds(count: int, after: int = 0) -> str:
    return f"--first {FIRST + after} --seeds {count}"


BUILD_BINARY = Step(BINARY, RELEASE, build("release", "hamster hamster-large-store"))
INSTALL_CLIENTS = Step(CLIENTS, PROCESSES, "scripts/setup test")
INSTALL_PROGRAMS = Step(PROGRAMS, PROCESSES, "scripts/setup full", (CLIENTS,))
UNIT = [
    Step(UNIT_BINARIES, RELEASE, build("release", "unit_tests fuzzers")),
    Step("unit tests", RELEASE, "scripts/unit-tests release", (UNIT_BINARIES,), "tests"),
    Step("corpus of the fuzzers", RELEASE, "scripts/fuzz 0 release", (UNIT_BINARIES,), "tests"),
]
SIM = [
    Step(SIMULATOR, RELEASE, build("release", "hamster-sim")),
    simulation("seeds that once failed", "--corpus tests/simulation/corpus"),
    simulation("cluster seeds that once failed", "--cluster --corpus tests/simulation/corpus"),
    simulation("seeds of disks that once failed", "--disks --corpus tests/simulation/corpus"),
    simulation("forming seeds that once failed", "--forming --corpus tests/simulation/corpus"),
    simulation("seeds of two sites that once failed", "--sites --corpus tests/simulation/corpus"),
    simulation("planted bugs", "--planted all"),
    simulation("planted bugs of clusters", "--cluster --planted all --limit 10000"),
    simulation("planted bugs of disks", "--disks --planted all --limit 200"),
    simulation("planted bugs of forming", "--forming --planted all --limit 200"),
    simulation("planted bugs of two sites", "--sites --planted all --limit 200"),
    simulation("fresh seeds", seeds(SEEDS)),
    simulation("fresh cluster seeds", f"--cluster {seeds(CLUSTER_SEEDS)}"),
    simulation("fresh seeds of disks", f"--disks {seeds(DISKS_SEEDS)}"),
    simulation("fresh forming seeds", f"--forming {seeds(FORMING_SEEDS)}"),
    simulation("fresh seeds of two sites", f"--sites {seeds(SITES_SEEDS)}"),
]
REAL = [
    processes(
        "real processes, clients and the console",
        "-m 'not full and not tsan' tests/e2e tests/compat tests/console",
    )
]
E2E = [processes("end to end", "-m 'not tsan and not arm64' tests/e2e", PROGRAMS)]
COMPAT = [processes("clients", "tests/compat", PROGRAMS)]
CONSOLE = [processes("console", "tests/console", PROGRAMS)]
ASAN = [
    Step(ASAN_BINARIES, SANITIZERS, build("asan", "hamster-sim fuzzers")),
    Step("corpus under ASan", SANITIZERS, "scripts/fuzz 0", (ASAN_BINARIES,), "tests"),
    under_asan("seeds under ASan", seeds(ASAN_SEEDS)),
    under_asan("cluster seeds under ASan", f"--cluster {seeds(ASAN_CLUSTER_SEEDS)}"),
    under_asan("seeds of disks under ASan", f"--disks {seeds(ASAN_DISKS_SEEDS)}"),
    under_asan("forming seeds under ASan", f"--forming {seeds(ASAN_FORMING_SEEDS)}"),
    under_asan("seeds of two sites under ASan", f"--sites {seeds(ASAN_SITES_SEEDS)}"),
]

SLOW_REAL = [
    processes(
        "long tests and older releases",
        "-m 'full and not arm64' tests/e2e tests/compat tests/console",
        PROGRAMS,
    ),
    Step(
        "clients with compression",
        PROCESSES,
        "env COMPRESS=also-encrypted " + pytest("-m 'not arm64' tests/compat"),
        (BINARY, CLIENTS, PROGRAMS),
        "tests",
    ),
]
SLOW_SIM = [
    simulation("more seeds", seeds(setting("MORE_SEEDS", 1700), after=SEEDS)),
    simulation(
        "more cluster seeds",
        f"--cluster {seeds(setting('MORE_CLUSTER_SEEDS', 5000), after=CLUSTER_SEEDS)} "
        f"--within {setting('CLUSTER_SECONDS', 240)}",
    ),
    simulation(
        "more seeds of disks",
        f"--disks {seeds(setting('MORE_DISKS_SEEDS', 1000), after=DISKS_SEEDS)} "
        f"--within {setting('DISKS_SECONDS', 240)}",
    ),
    simulation(
        "more forming seeds",
        f"--forming {seeds(setting('MORE_FORMING_SEEDS', 2000), after=FORMING_SEEDS)} "
        f"--within {setting('FORMING_SECONDS', 90)}",
    ),
    simulation(
        "more seeds of two sites",
        f"--sites {seeds(setting('MORE_SITES_SEEDS', 2000), after=SITES_SEEDS)} "
        f"--within {setting('SITES_SECONDS', 90)}",
    ),
]
TSAN = [
    Step(TSAN_BINARIES, RELEASE, build("tsan", "hamster runtime_test")),
    Step(
        "threads under TSan",
        RELEASE,
        # Tests that fork do not go with TSan; they run in the other builds.
        "GTEST_FILTER='-*Death*:*Dies*:*Aborts*:*Asserts*' scripts/unit-tests tsan runtime",
        (TSAN_BINARIES,),
        "tests",
    ),
    Step(
        "a cluster under TSan",
        PROCESSES,
        "HAMSTER=$PWD/build/tsan/hamster " + pytest("-n 0 -m tsan tests/e2e"),
        (TSAN_BINARIES,),
        "tests",
    ),
]
ARM64 = [
    Step(ARM64_LIBRARIES, PROCESSES, "scripts/setup arm64"),
    Step(
        ARM64_BINARIES,
        RELEASE,
        build("arm64", "hamster base_test erasure_test erasure_oracle_test crypto_test"),
        (ARM64_LIBRARIES,),
    ),
    processes("arm64 under qemu", f"-n {JOBS} -m arm64 tests/e2e", ARM64_BINARIES),
]
SLOW_ASAN = [
    Step(ASAN_UNIT_BINARIES, SANITIZERS, build("asan", "unit_tests")),
    Step(
        "unit tests under ASan",
        SANITIZERS,
        f"{UNDER_ASAN} scripts/unit-tests asan",
        (ASAN_UNIT_BINARIES,),
        "tests",
    ),
    under_asan("more seeds under ASan", seeds(75, after=ASAN_SEEDS)),
    under_asan("more cluster seeds under ASan", f"--cluster {seeds(20, after=ASAN_CLUSTER_SEEDS)}"),
    under_asan("more forming seeds under ASan", f"--forming {seeds(10, after=ASAN_FORMING_SEEDS)}"),
    Step(
        "fuzzing",
        SANITIZERS,
        f"scripts/fuzz {setting('FUZZ_SECONDS', 4)}",
        (ASAN_BINARIES,),
        "tests",
    ),
]
TIDY = [Step("clang-tidy on every unit", RELEASE, "scripts/lint --all")]

# In the order in which they run, lane by lane.
STEPS = [BUILD_BINARY, INSTALL_CLIENTS] + UNIT + SIM + REAL
STEPS += [INSTALL_PROGRAMS] + E2E + COMPAT + CONSOLE + ASAN
STEPS += SLOW_REAL + TSAN + SLOW_SIM + ARM64 + SLOW_ASAN + TIDY

LAYERS = {
    "gate": UNIT + SIM + REAL,
    "slow": ASAN + SLOW_REAL + TSAN + SLOW_SIM + ARM64 + SLOW_ASAN + TIDY,
    "unit": UNIT,
    "sim": SIM + SLOW_SIM,
    "e2e": E2E,
    "compat": COMPAT,
    "console": CONSOLE,
    "asan": ASAN + SLOW_ASAN,
    "tsan": TSAN,
    "arm64": ARM64,
}
