// The stages of an import from another S3 store, in the order in which they run:
// - survey: list the source's buckets, count their versions, and check their settings;
// - copy each bucket;
// - with `-mirror`, remove the versions that a dry run has shown to be deleted at the source;
// - compare each bucket with its source, and then the lists of buckets.
//
// The run is the import's state in memory, and the ledger its stored progress. Each stage resumes
// at that progress, and returns early if the run is over. They run on the event loop of the
// transfer::Context, and the run and the ledger must outlive the calls.
#pragma once

#include <optional>

#include "importer/ledger.h"
#include "importer/run.h"

namespace hamster::importer {

// These three cover all buckets. The last one ends the import.
runtime::Task<void> survey_source(ImportRun* run, ImportLedger* ledger);  // survey.cc
runtime::Task<void> remove_deleted_at_source(ImportRun* run,
                                             ImportLedger* ledger);        // remove_deleted.cc
runtime::Task<void> compare_stores(ImportRun* run, ImportLedger* ledger);  // compare_stores.cc
// These two work on the ledger's current bucket.
runtime::Task<void> copy_bucket(ImportRun* run, ImportLedger* ledger);     // copy_bucket.cc
runtime::Task<void> compare_bucket(ImportRun* run, ImportLedger* ledger);  // compare_bucket.cc

// Returns the id of the local bucket `name`, once it has been created. Returns nullopt if the run
// is over, or has failed now.
runtime::Task<std::optional<base::BucketId>> made_bucket_id(ImportRun* run, std::string name);

}  // namespace hamster::importer
