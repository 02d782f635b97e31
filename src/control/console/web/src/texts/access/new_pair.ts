// A new key pair, and the settings for tools.

export const newPair = {
  accessKey: "Access key",
  command: "Command",
  connect: "Connect a tool",
  done: "Done",
  guessedUrl: (url: string) => `The address ${url} is a guess, so others may not reach it.`,
  loopbackUrl: (url: string) => `The address ${url} works only on the machine where Hamster runs.`,
  noUrl: "This node serves no S3, so the address of S3 is not known here.",
  secretKey: "Secret key",
  sessionToken: "Session token",
  setPublicUrl: "To set the address for others, start the nodes with the flag `-public-url`.",
  tool: "Tool",
  toolSettings: "Settings",
  tools: {
    aws: {
      name: "AWS CLI",
      where: "Put this into ~/.aws/config, in place of a profile of the same name:",
      then: "Then try it:",
      note: "Older releases of the CLI ignore endpoint_url and go to Amazon. Give them --endpoint-url in each command.",
    },
    environment: {
      name: "Environment",
      where: "Run this in a shell. The AWS CLI and most SDKs read these variables:",
      then: "Then try it:",
      note: "Older programs ignore AWS_ENDPOINT_URL and go to Amazon. Give them the address in their own settings.",
    },
    rclone: {
      name: "rclone",
      where:
        "Put this into the file that “rclone config file” names, in place of a remote of the same name:",
      then: "Then try it:",
      note: "With no_check_bucket, rclone works without the right to create buckets, and creates none.",
    },
    restic: {
      name: "restic",
      where: "Run this in a shell:",
      then: "Then create the repository, once. restic asks you for a password that encrypts it:",
      note: "restic must read, write and delete. Older releases need a key for the whole bucket to create a repository.",
    },
  },
};
