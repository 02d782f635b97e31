// For a body that is stored but whose commit was refused because the layout had changed: brings its
// shards to the nodes of the new layout, or stores it anew. The old shards are given up only when
// the new ones are durable. Any loop.
#pragma once

#include "objects/layout_table.h"
#include "objects/local_node.h"
#include "objects/peers/shard_client.h"
#include "objects/read_path.h"
#include "objects/shape.h"
#include "objects/write_path.h"

namespace hamster::objects {

class LayoutFollower {
  public:
    LayoutFollower(const LocalNode* node, LayoutSource* layout, ShardClient* client,
                   WritePath* writer, ReadPath* reader)
        : node_(node), layout_(layout), client_(client), writer_(writer), reader_(reader) {}

    // As in Service.
    runtime::Task<Result<StoredBody>> follow_layout(StoredBody body);

  private:
    runtime::Task<Result<StoredBody>> store_anew(StoredBody body, base::BlobId blob, Shape shape);

    const LocalNode* node_;
    LayoutSource* layout_;
    ShardClient* client_;
    WritePath* writer_;
    ReadPath* reader_;
};

}  // namespace hamster::objects
