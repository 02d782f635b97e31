// Documents that clients send. What was read must survive being written and read again.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "s3/ops/bucket/lifecycle_xml.h"
#include "s3/ops/object/delete_objects.h"
#include "s3/wire/xml.h"

using namespace hamster::s3;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    (void)parse_xml(text, ops::kLifecycleXml);  // the deepest
    const auto root = parse_xml(text, ops::kDeleteXml);
    const XmlElement* const object = root ? root->child("Object") : nullptr;
    const XmlElement* const key = object != nullptr ? object->child("Key") : nullptr;
    if (key == nullptr) return 0;
    XmlWriter xml;
    xml.open("Delete");
    xml.element("Quiet", key->text);
    xml.close();
    const auto again = parse_xml(std::move(xml).take(), ops::kDeleteXml);
    if (!again || again->children.front().text != key->text) __builtin_trap();
    return 0;
}
