# A public website, and a bucket that redirects to it. The provider is in main.tf.
resource "aws_s3_bucket" "site" { bucket = "www.example.org" }

resource "aws_s3_bucket_website_configuration" "site" {
  bucket = aws_s3_bucket.site.id
  index_document { suffix = "index.html" }
  error_document { key = "404.html" }
  routing_rule {
    condition { key_prefix_equals = "docs/" }
    redirect { replace_key_prefix_with = "manual/" }
  }
  routing_rule {
    condition {
      key_prefix_equals               = "news/"
      http_error_code_returned_equals = "404"
    }
    redirect {
      protocol           = "https"
      host_name          = "archive.example.org"
      http_redirect_code = "302"
    }
  }
}

resource "aws_s3_bucket_public_access_block" "site" {
  bucket             = aws_s3_bucket.site.id
  block_public_acls  = true
  ignore_public_acls = true
}

resource "aws_s3_bucket_policy" "site" {
  bucket = aws_s3_bucket_public_access_block.site.bucket
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = "*"
      Action    = "s3:GetObject"
      Resource  = "${aws_s3_bucket.site.arn}/*"
    }]
  })
}

resource "aws_s3_bucket" "bare" { bucket = "example.org" }

resource "aws_s3_bucket_website_configuration" "bare" {
  bucket = aws_s3_bucket.bare.id
  redirect_all_requests_to { host_name = aws_s3_bucket.site.id }
}
