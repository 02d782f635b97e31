// The stages of an import. Each goes on where the ledger stands, and returns early if the run
// is over. The loop of the context; the run and the ledger outlive the calls.
#pragma once

#include <optional>

#include "transfer/import/ledger.h"
#include "transfer/import/run.h"

namespace hamster::transfer {

// These three of all buckets. The last one ends the import.
runtime::Task<void> survey_source(ImportRun* run, ImportLedger* ledger);   // survey.cc
runtime::Task<void> remove_shown(ImportRun* run, ImportLedger* ledger);    // remove_shown.cc
runtime::Task<void> compare_stores(ImportRun* run, ImportLedger* ledger);  // compare_stores.cc
// These two of the bucket that the ledger has entered.
runtime::Task<void> copy_bucket(ImportRun* run, ImportLedger* ledger);     // copy_bucket.cc
runtime::Task<void> compare_bucket(ImportRun* run, ImportLedger* ledger);  // compare_bucket.cc

// The id of that bucket here, once it has been made. nullopt: the run is over, or has failed now.
runtime::Task<std::optional<base::BucketId>> made_bucket_id(ImportRun* run, std::string name);

}  // namespace hamster::transfer
