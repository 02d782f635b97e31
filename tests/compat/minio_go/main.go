// Command minio does one job with minio-go, in a new bucket with object lock.
//
// usage: minio HOST:PORT v4|v2 JOB BUCKET KMS_KEY, with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY set
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

const partSize = 5 << 20

var (
	ctx    = context.Background()
	s3     *minio.Client
	bucket string
	kmsKey string
	small  = random(1000)
	large  = random(partSize + 1000) // two parts
)

func main() {
	log.SetFlags(0)
	jobs := map[string]func(){
		"objects": objects, "encryption": encryption, "repeats": repeats, "checksums": checksums,
		"locks": locks, "versions": versions,
	}
	if len(os.Args) != 6 || jobs[os.Args[3]] == nil {
		log.Fatal("usage: minio HOST:PORT v4|v2 JOB BUCKET KMS_KEY")
	}
	keys := credentials.NewStaticV4
	if os.Args[2] == "v2" {
		keys = credentials.NewStaticV2
	}
	bucket, kmsKey = os.Args[4], os.Args[5]
	s3 = must(minio.New(os.Args[1], &minio.Options{
		Creds:           keys(os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY"), ""),
		TrailingHeaders: os.Args[3] == "checksums",
	}))
	check(s3.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	jobs[os.Args[3]]()
	all := s3.ListObjects(ctx, bucket, minio.ListObjectsOptions{Recursive: true, WithVersions: true})
	for failed := range s3.RemoveObjects(ctx, bucket, all, minio.RemoveObjectsOptions{}) {
		check(failed.Err)
	}
	check(s3.RemoveBucket(ctx, bucket))
	fmt.Println("ok")
}

// A panic shows the line that failed.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func equal[T comparable](got, want T) {
	if got != want {
		panic(fmt.Sprintf("got %v, want %v", got, want))
	}
}

func random(size int) []byte {
	data := make([]byte, size)
	must(rand.Read(data))
	for i := range data {
		if i%4 != 0 {
			data[i] &= 0x81 // so that compression shrinks it
		}
	}
	return data
}

func put(key string, data []byte, options minio.PutObjectOptions) minio.UploadInfo {
	options.PartSize = partSize
	return must(s3.PutObject(ctx, bucket, key, bytes.NewReader(data), int64(len(data)), options))
}

// Without a length, which takes another way through the library.
func stream(key string, data []byte, options minio.PutObjectOptions) {
	options.PartSize = partSize
	must(s3.PutObject(ctx, bucket, key, bytes.NewBuffer(data), -1, options))
}

func compare(key string, want []byte, options minio.GetObjectOptions) minio.ObjectInfo {
	object := must(s3.GetObject(ctx, bucket, key, options))
	defer object.Close()
	equal(bytes.Equal(must(io.ReadAll(object)), want), true)
	return must(s3.StatObject(ctx, bucket, key, options))
}

func objects() {
	options := minio.PutObjectOptions{StorageClass: "STANDARD_IA", UserMetadata: map[string]string{"A": "b"}}
	put("a b+c/small", small, options)
	put("large", large, options)
	stream("stream", large, options)
	for key, data := range map[string][]byte{"a b+c/small": small, "large": large, "stream": large} {
		info := compare(key, data, minio.GetObjectOptions{})
		equal(info.UserMetadata["A"], "b")
		equal(info.Metadata.Get("X-Amz-Storage-Class"), "STANDARD_IA")
	}
	must(s3.CopyObject(ctx, minio.CopyDestOptions{Bucket: bucket, Object: "copy"},
		minio.CopySrcOptions{Bucket: bucket, Object: "large"}))
	answer := must(http.Get(must(s3.PresignedGetObject(ctx, bucket, "copy", time.Minute, nil)).String()))
	defer answer.Body.Close()
	equal(bytes.Equal(must(io.ReadAll(answer.Body)), large), true)
	var keys []string
	for object := range s3.ListObjects(ctx, bucket, minio.ListObjectsOptions{Recursive: true}) {
		check(object.Err)
		keys = append(keys, object.Key)
	}
	equal(strings.Join(keys, ","), "a b+c/small,copy,large,stream")
}

func encryption() {
	for _, kind := range []struct {
		how           encrypt.ServerSide
		header, value string
	}{
		{encrypt.NewSSE(), "X-Amz-Server-Side-Encryption", "AES256"},
		{must(encrypt.NewSSEKMS(kmsKey, map[string]string{"for": "a test"})), "X-Amz-Server-Side-Encryption", "aws:kms"},
		{must(encrypt.NewSSEC(random(32))), "X-Amz-Server-Side-Encryption-Customer-Algorithm", "AES256"},
	} {
		var own encrypt.ServerSide // only the client's key is sent to read
		if kind.how.Type() == encrypt.SSEC {
			own = kind.how
		}
		put("large", large, minio.PutObjectOptions{ServerSideEncryption: kind.how})
		stream("stream", small, minio.PutObjectOptions{ServerSideEncryption: kind.how})
		must(s3.ComposeObject(ctx, minio.CopyDestOptions{Bucket: bucket, Object: "both", Encryption: kind.how},
			minio.CopySrcOptions{Bucket: bucket, Object: "large", Encryption: own},
			minio.CopySrcOptions{Bucket: bucket, Object: "stream", Encryption: own}))
		info := compare("both", slices.Concat(large, small), minio.GetObjectOptions{ServerSideEncryption: own})
		equal(info.Metadata.Get(kind.header), kind.value)
	}
}

// Programs that use Core hand the options of the upload to Complete as well.
func repeats() {
	core := minio.Core{Client: s3}
	options := minio.PutObjectOptions{
		ServerSideEncryption: must(encrypt.NewSSEKMS(kmsKey, nil)), StorageClass: "ONEZONE_IA",
		UserMetadata: map[string]string{"A": "b", "x-amz-acl": "private"}, UserTags: map[string]string{"t": "1 2"},
		ContentType: "text/plain", LegalHold: minio.LegalHoldDisabled,
	}
	id := must(core.NewMultipartUpload(ctx, bucket, "key", options))
	part := must(core.PutObjectPart(ctx, bucket, "key", id, 1, bytes.NewReader(small), int64(len(small)),
		minio.PutObjectPartOptions{}))
	parts := []minio.CompletePart{{PartNumber: 1, ETag: part.ETag}}
	_, err := core.CompleteMultipartUpload(ctx, bucket, "key", id, parts, minio.PutObjectOptions{StorageClass: "STANDARD"})
	equal(minio.ToErrorResponse(err).Code, "InvalidArgument")
	must(core.CompleteMultipartUpload(ctx, bucket, "key", id, parts, options))
	equal(compare("key", small, minio.GetObjectOptions{}).ContentType, "text/plain")
}

func checksums() {
	for _, kind := range []minio.ChecksumType{
		minio.ChecksumNone, minio.ChecksumSHA256, minio.ChecksumFullObjectCRC32C, minio.ChecksumCRC64NVME,
	} {
		put("large", large, minio.PutObjectOptions{Checksum: kind})
		compare("large", large, minio.GetObjectOptions{Checksum: true})
		stream("stream", small, minio.PutObjectOptions{Checksum: kind})
		compare("stream", small, minio.GetObjectOptions{Checksum: true})
	}
}

func locks() {
	until := time.Now().Add(time.Hour).Truncate(time.Second)
	for key, data := range map[string][]byte{"small": small, "large": large} {
		id := put(key, data, minio.PutObjectOptions{
			Mode: minio.Governance, RetainUntilDate: until, LegalHold: minio.LegalHoldEnabled, SendContentMd5: true,
		}).VersionID
		mode, later, off := minio.Governance, until.Add(time.Hour), minio.LegalHoldDisabled
		check(s3.PutObjectRetention(ctx, bucket, key, minio.PutObjectRetentionOptions{Mode: &mode, RetainUntilDate: &later}))
		_, date, err := s3.GetObjectRetention(ctx, bucket, key, id)
		check(err)
		equal(date.Unix(), later.Unix())
		remove := func(bypass bool) string {
			err := s3.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{VersionID: id, GovernanceBypass: bypass})
			if err == nil {
				return "removed"
			}
			return minio.ToErrorResponse(err).Code
		}
		equal(remove(true), "AccessDenied")
		check(s3.PutObjectLegalHold(ctx, bucket, key, minio.PutObjectLegalHoldOptions{Status: &off}))
		equal(remove(false), "AccessDenied")
		equal(remove(true), "removed")
	}
}

// In pages of one. Behind a folder the library sends the version marker of the page before.
func versions() {
	for _, key := range []string{"a", "a", "b/1", "b/2", "c"} {
		put(key, small, minio.PutObjectOptions{})
	}
	var seen []string
	for version := range s3.ListObjects(ctx, bucket, minio.ListObjectsOptions{WithVersions: true, MaxKeys: 1}) {
		check(version.Err)
		seen = append(seen, version.Key)
		equal(len(seen) <= 4, true)
	}
	equal(strings.Join(seen, ","), "a,a,b/,c")
}
