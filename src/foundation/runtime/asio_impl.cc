// The one translation unit that holds Asio's non-template code (separate compilation).
#include <boost/asio/impl/src.hpp>
