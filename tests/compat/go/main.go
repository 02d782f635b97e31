// Command client does an application's whole job with the AWS SDK for Go at its defaults.
//
// usage: client BUCKET, with AWS_ENDPOINT_URL and the SDK's other variables set
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

type client struct {
	s3     *s3.Client
	http   *awshttp.BuildableClient
	bucket *string
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: client BUCKET")
	}
	ctx := context.Background()
	c, err := newClient(ctx, os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	steps := []struct {
		name string
		do   func(context.Context) error
	}{
		{"create bucket", c.createBucket},
		{"small object", c.small},
		{"50 MB at once", c.large},
		{"50 MB in parts", c.parts},
		{"copy", c.copy},
		{"presigned PUT and GET", c.presigned},
		{"list", c.list},
		{"delete", c.deleteAll},
	}
	for _, step := range steps {
		if err := step.do(ctx); err != nil {
			log.Fatalf("%s: %v", step.name, err)
		}
	}
	fmt.Println("ok")
}

func newClient(ctx context.Context, bucket string) (*client, error) {
	httpClient := awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
		t.DialContext = dialLoopback
	})
	cfg, err := config.LoadDefaultConfig(ctx, config.WithHTTPClient(httpClient))
	if err != nil {
		return nil, err
	}
	return &client{s3.NewFromConfig(cfg), httpClient, aws.String(bucket)}, nil
}

// dialLoopback stands in for a resolver that knows BUCKET.localhost and the server's domain.
func dialLoopback(ctx context.Context, network, address string) (net.Conn, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort("127.0.0.1", port))
}

func (c *client) createBucket(ctx context.Context) error {
	_, err := c.s3.CreateBucket(ctx, &s3.CreateBucketInput{Bucket: c.bucket})
	return err
}

func (c *client) small(ctx context.Context) error {
	return c.putAndGet(ctx, "small", random(1000))
}

func (c *client) large(ctx context.Context) error {
	return c.putAndGet(ctx, "large", random(50<<20))
}

func (c *client) putAndGet(ctx context.Context, key string, data []byte) error {
	_, err := c.s3.PutObject(ctx, &s3.PutObjectInput{
		Bucket: c.bucket, Key: aws.String(key), Body: bytes.NewReader(data),
	})
	if err != nil {
		return err
	}
	return c.compare(ctx, key, data)
}

func (c *client) compare(ctx context.Context, key string, want []byte) error {
	object, err := c.s3.GetObject(ctx, &s3.GetObjectInput{Bucket: c.bucket, Key: aws.String(key)})
	if err != nil {
		return err
	}
	defer object.Body.Close()
	return equal(object.Body, want)
}

// parts sends and fetches an object with the SDK's transfer manager: several requests at a time.
func (c *client) parts(ctx context.Context) error {
	manager := transfermanager.New(c.s3)
	data := random(50 << 20)
	_, err := manager.UploadObject(ctx, &transfermanager.UploadObjectInput{
		Bucket: c.bucket, Key: aws.String("parts"), Body: bytes.NewReader(data),
	})
	if err != nil {
		return err
	}
	object, err := manager.GetObject(ctx, &transfermanager.GetObjectInput{
		Bucket: c.bucket, Key: aws.String("parts"),
	})
	if err != nil {
		return err
	}
	return equal(object.Body, data)
}

func (c *client) copy(ctx context.Context) error {
	data := random(300_000)
	if err := c.putAndGet(ctx, "from here", data); err != nil {
		return err
	}
	_, err := c.s3.CopyObject(ctx, &s3.CopyObjectInput{
		Bucket: c.bucket, Key: aws.String("copy"), CopySource: aws.String(*c.bucket + "/from%20here"),
	})
	if err != nil {
		return err
	}
	return c.compare(ctx, "copy", data)
}

func (c *client) presigned(ctx context.Context) error {
	signer := s3.NewPresignClient(c.s3)
	key := aws.String("presigned")
	put, err := signer.PresignPutObject(ctx, &s3.PutObjectInput{Bucket: c.bucket, Key: key})
	if err != nil {
		return err
	}
	data := random(100_000)
	if err := c.fetch(ctx, put.Method, put.URL, data, nil); err != nil {
		return err
	}
	get, err := signer.PresignGetObject(ctx, &s3.GetObjectInput{Bucket: c.bucket, Key: key})
	if err != nil {
		return err
	}
	return c.fetch(ctx, get.Method, get.URL, nil, data)
}

// fetch uses a URL as somebody without keys does.
func (c *client) fetch(ctx context.Context, method, url string, body, want []byte) error {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(response.Body)
		return fmt.Errorf("%s %s: %s: %s", method, url, response.Status, text)
	}
	return equal(response.Body, want)
}

func (c *client) list(ctx context.Context) error {
	keys, err := c.keys(ctx)
	if err != nil {
		return err
	}
	want := []string{"copy", "from here", "large", "parts", "presigned", "small"}
	if !slices.Equal(keys, want) {
		return fmt.Errorf("listed %q, not %q", keys, want)
	}
	return nil
}

func (c *client) keys(ctx context.Context) ([]string, error) {
	var keys []string
	pages := s3.NewListObjectsV2Paginator(c.s3, &s3.ListObjectsV2Input{
		Bucket: c.bucket, MaxKeys: aws.Int32(4),
	})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, object := range page.Contents {
			keys = append(keys, *object.Key)
		}
	}
	return keys, nil
}

func (c *client) deleteAll(ctx context.Context) error {
	keys, err := c.keys(ctx)
	if err != nil {
		return err
	}
	_, err = c.s3.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: c.bucket, Key: &keys[0]})
	if err != nil {
		return err
	}
	var rest []types.ObjectIdentifier
	for _, key := range keys[1:] {
		rest = append(rest, types.ObjectIdentifier{Key: &key})
	}
	gone, err := c.s3.DeleteObjects(ctx, &s3.DeleteObjectsInput{
		Bucket: c.bucket, Delete: &types.Delete{Objects: rest},
	})
	if err != nil {
		return err
	}
	if len(gone.Deleted) != len(rest) {
		return fmt.Errorf("deleted %d of %d: %v", len(gone.Deleted), len(rest), gone.Errors)
	}
	_, err = c.s3.DeleteBucket(ctx, &s3.DeleteBucketInput{Bucket: c.bucket})
	return err
}

func random(size int) []byte {
	data := make([]byte, size)
	rand.Read(data) // never fails
	for i := range data {
		if i%4 != 0 {
			data[i] &= 0x81 // so that compression shrinks it
		}
	}
	return data
}

func equal(got io.Reader, want []byte) error {
	data, err := io.ReadAll(got)
	if err != nil {
		return err
	}
	if !bytes.Equal(data, want) {
		return fmt.Errorf("%d bytes came back that are not the %d sent", len(data), len(want))
	}
	return nil
}
