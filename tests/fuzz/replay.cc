// The main() of a fuzzer in a build without libFuzzer: it runs the inputs in the named files.
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

int main(int count, char** words) {
    for (int i = 1; i < count; ++i) {
        std::fprintf(stderr, "Running: %s\n", words[i]);
        std::ifstream file(words[i], std::ios::binary);
        if (!file) {
            std::perror(words[i]);
            return 1;
        }
        const std::string input(std::istreambuf_iterator<char>(file), {});
        LLVMFuzzerTestOneInput(reinterpret_cast<const std::uint8_t*>(input.data()), input.size());
    }
    return 0;
}
