package io.quorate.samples.fencing;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** The page shows all but the first and last line of the class. */
record S3Example(S3Client s3, String bucket) {
  void create(String key, String text) {
    s3.putObject(
        put -> put.bucket(bucket).key(key).ifNoneMatch("*"), RequestBody.fromString("0\n" + text));
  }

  /** Changes an object, and returns its new text. */
  String update(Grant grant, String key, UnaryOperator<String> change) {
    var old = s3.getObjectAsBytes(get -> get.bucket(bucket).key(key));
    String[] tokenAndText = old.asUtf8String().split("\n", 2);
    long found = Long.parseLong(tokenAndText[0]);
    if (found > grant.fencingToken()) {
      throw new GrantLostException("a later owner has it", key, 0, grant.fencingToken(), found);
    }
    String text = change.apply(tokenAndText[1]);
    s3.putObject(
        put -> put.bucket(bucket).key(key).ifMatch(old.response().eTag()),
        RequestBody.fromString(grant.fencingToken() + "\n" + text));
    return text;
  }
}
