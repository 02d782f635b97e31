// The same for cold code. Most of it stands above the S3 server and the cluster, and sees both.
#pragma once

#include <ranges>

#include "cluster/cluster.h"
#include "http/client.h"
#include "precompiled.h"
#include "s3/front/request.h"
#include "s3/front/server.h"
