# Events of the bucket in main.tf go to a webhook: hamster webhook add indexer URL
resource "aws_s3_bucket_notification" "logs" {
  bucket = aws_s3_bucket.logs.id

  queue {
    queue_arn = "arn:hamster:sqs::indexer:webhook"
    events    = ["s3:ObjectCreated:*", "s3:LifecycleExpiration:*"]
  }
  topic {
    id            = "deleted"
    topic_arn     = "arn:hamster:sns::indexer:webhook"
    events        = ["s3:ObjectRemoved:*"]
    filter_prefix = "day%3D1/"
    filter_suffix = ".gz"
  }
  lambda_function {
    lambda_function_arn = "arn:hamster:lambda::indexer:webhook"
    events              = ["s3:ObjectTagging:Put"]
  }
}
