// Finds the real address and protocol of a client behind a reverse proxy, for policy conditions and
// logs. Any client can send X-Forwarded-* headers, so they count only if the request came from one
// of `proxies`, the configured ranges of trusted addresses. The functions do no I/O.
#pragma once

#include <span>
#include <string_view>

#include "access/values.h"
#include "s3/front/request.h"

namespace hamster::s3 {

bool is_proxy(std::string_view address, std::span<const access::AddressRange> proxies);

// Returns the client's address. If a trusted proxy sent the request, that is the last address in
// X-Forwarded-For that is not a trusted proxy itself.
std::string_view source_of(const RequestHead& head, std::span<const access::AddressRange> proxies);

// Returns the client's address for logs. It is empty unless a trusted proxy has named another
// client, by a valid IP address.
std::string_view forwarded_client(const RequestHead& head,
                                  std::span<const access::AddressRange> proxies);

// Whether the client uses TLS. Behind a trusted proxy, X-Forwarded-Proto reports that.
bool is_encrypted(const RequestHead& head, std::span<const access::AddressRange> proxies);

// Removes the port from an address such as "192.0.2.1:443" or "[2001:db8::1]:443".
std::string_view without_port(std::string_view peer);

}  // namespace hamster::s3
