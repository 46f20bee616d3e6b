// NATS: a bucket is a stream that keeps the last message of each subject. A get asks the stream's
// leader.
static void natsHello(Link *link) {
  link->headers = random();
  PRINT(out(link),
        "CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1}\r\nSUB "
        "_INBOX.%d.* 1\r\nPING\r\n",
        link->headers);
}

static void natsSend(Client *client) {
  SCRATCH(subject);
  SCRATCH(body);
  size_t head = 0;
  if (client->step == FOUND) {
    PRINT(&subject, "$JS.API.STREAM.CREATE.KV_b");
    PRINT(&body,
          "{\"name\":\"KV_b\",\"subjects\":[\"$KV.b.>\"],\"storage\":\"file\",\"num_replicas\":3,"
          "\"max_msgs_per_subject\":1,\"discard\":\"new\",\"allow_rollup_hdrs\":true,\"deny_"
          "delete\":true}");
  } else if (writes(client)) {
    PRINT(&subject, "$KV.b.%s", client->name);
    if (client->step == SWAP)
      head = PRINT(&body, "NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: %lu\r\n\r\n",
                   client->version);
    add(&body, value(client), VALUE);
  } else
    PRINT(&subject, "$JS.API.STREAM.MSG.GET.KV_b"),
        PRINT(&body, "{\"last_by_subj\":\"$KV.b.%s\"}", client->name);
  Bytes *to = out(client->link);
  PRINT(to, "%sPUB %s _INBOX.%d.%lu ", head ? "H" : "", subject.at, client->link->headers,
        client->ticket);
  if (head) PRINT(to, "%zu ", head);
  PRINT(to, "%zu\r\n", body.size), add(to, body.at, body.size), add(to, "\r\n", 2);
}

static size_t natsTake(Link *link, Byte *at, size_t size) {
  Byte *start = find(at, size, "\r\n");
  if (!start) return 0;
  if (!memcmp(at, "PING", 4)) PRINT(out(link), "PONG\r\n");
  if (!memcmp(at, "PONG", 4)) greeted(link);
  if (memcmp(at, "MSG ", 4) && memcmp(at, "HMSG ", 5)) return start - at;
  Bytes body = {start, atol(memrchr(at, ' ', start - at))};
  if (start + body.size + 2 > at + size) return 0;
  Client *client = holder(link, atol(strchr((char *)find(at, size, "_INBOX."), '.') + 1));
  Byte *sequence = find(body.at, body.size, "\"seq\":"),
       *data = find(body.at, body.size, "\"data\":\"");
  if (!client) return start + body.size + 2 - at;
  if (*at == 'H' || find(body.at, body.size, "\"error\":"))
    refused(client, body);
  else if (writes(client))
    succeeded(client);
  else if (!sequence || !data)
    refused(client, body);
  else {  // only the counter is decoded from base64
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    SCRATCH(got);
    for (int i = 0, sum = 0; i < 12; i++) {
      sum = (sum << 6 | (strchr(digits, data[i]) - digits)) & 0xffffff;
      if (i % 4 == 3) big(&got, sum, 3);
    }
    got.size = strcspn((char *)data, "=\"") * 6 / 8;
    fetched(client, got, atol((char *)sequence));
  }
  return start + body.size + 2 - at;
}
