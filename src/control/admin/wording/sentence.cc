#include "admin/wording/sentence.h"

namespace hamster::admin::wording {

Sentence say(std::string_view words, std::initializer_list<Sentence> parts) {
    Sentence sentence;
    for (const Sentence& part : parts) {
        const std::size_t at = words.find("{}");
        if (at == std::string_view::npos) break;
        if (at > 0) sentence.push_back({"words", std::string(words.substr(0, at))});
        sentence.insert(sentence.end(), part.begin(), part.end());
        words.remove_prefix(at + 2);
    }
    if (!words.empty()) sentence.push_back({"words", std::string(words)});
    return sentence;
}

Sentence as_detail(Sentence sentence) {
    for (Phrase& phrase : sentence) phrase.is_detail = true;
    return sentence;
}

}  // namespace hamster::admin::wording
