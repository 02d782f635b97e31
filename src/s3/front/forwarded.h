// Finds the real address and protocol of a client behind a proxy. X-Forwarded-* headers count only
// if a trusted proxy sent the request. Pure.
#pragma once

#include <span>
#include <string_view>

#include "access/values.h"
#include "s3/front/request.h"

namespace hamster::s3 {

bool is_proxy(std::string_view address, std::span<const access::AddressRange> proxies);

// The address of the client: the last one of X-Forwarded-For that is none of ours, if `proxies`
// sent the request. Whoever else sends the header is not believed.
std::string_view source_of(const RequestHead& head, std::span<const access::AddressRange> proxies);

// The same for logs. Empty unless a trusted proxy has named another client, by a real address.
std::string_view forwarded_client(const RequestHead& head,
                                  std::span<const access::AddressRange> proxies);

// Whether the client itself uses TLS: of proxies, X-Forwarded-Proto tells.
bool is_encrypted(const RequestHead& head, std::span<const access::AddressRange> proxies);

// "192.0.2.1:443" and "[2001:db8::1]:443" without the port.
std::string_view without_port(std::string_view peer);

}  // namespace hamster::s3
