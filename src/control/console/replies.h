// Builds the HTTP responses that the console makes itself: JSON, errors, plain text and the files
// of the web page. It also sets the security headers, such as Content-Security-Policy, which keep a
// browser from running stored content in the console's origin. Pure.
#pragma once

#include <string>

#include "admin/http_server.h"
#include "console/web_files.h"
#include "iam/fault.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::console {

s3::Reply json_reply(std::string json, int status = 200);
// {"error": CODE, "message": TEXT}
s3::Reply reply_of(const iam::Fault& fault);
s3::Reply reply_of(admin::HttpResponse answer);
s3::Reply text_reply(int status, std::string text);
s3::Reply file_reply(const WebFile& file, const s3::RequestHead& head);

// Adds the security headers for every response that is not a file of the page. A browser then runs
// nothing in it, does not cache it, and gives it to no page of another origin.
void add_security_headers(s3::Reply& reply);

// The value of Content-Disposition for a download under this name.
std::string attachment(std::string_view file_name);

}  // namespace hamster::console
