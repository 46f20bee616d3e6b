// ZooKeeper. A read that asks the leader is `sync` and `getData`, sent together.
static void zooFrame(Link *link, Bytes body) {
  big(out(link), body.size, 4), add(out(link), body.at, body.size);
}

static void zooHello(Link *link) {
  SCRATCH(body);
  big(&body, 0, 4), big(&body, 0, 8), big(&body, 30000, 4), big(&body, 0, 8), big(&body, 16, 4),
      add(&body, (Byte[17]){0}, 17);
  zooFrame(link, body);
}

static void zooBegin(Bytes *body, uint32_t id, int operation, Client *client) {
  body->size = 0, big(body, id, 4), big(body, operation, 4), big(body, 1 + strlen(client->name), 4),
  PRINT(body, "/%s", client->name);
}

static void zooSend(Client *client) {
  SCRATCH(body);
  if (asksMajority(client))
    zooBegin(&body, 2 * client->ticket + 1, 9, client), zooFrame(client->link, body);
  zooBegin(&body, 2 * client->ticket, client->step == CREATE ? 1 : writes(client) ? 5 : 4, client);
  if (writes(client))
    big(&body, VALUE, 4), add(&body, value(client), VALUE);
  else
    big(&body, 0, 1);
  if (client->step == CREATE)
    big(&body, 1, 4), big(&body, 31, 4), big(&body, 5, 4), PRINT(&body, "world"), big(&body, 6, 4),
        PRINT(&body, "anyone"), big(&body, 0, 4);
  else if (writes(client))
    big(&body, client->step == SWAP ? client->version : ~0ull, 4);
  zooFrame(client->link, body);
}

static size_t zooTake(Link *link, Byte *at, size_t size) {
  if (size < 4 || size < 4 + fromBig(at, 4)) return 0;
  uint32_t id = fromBig(at + 4, 4);
  Client *client = link->ready && id % 2 == 0 ? holder(link, id / 2) : NULL;
  greeted(link);
  if (client && fromBig(at + 16, 4)) {
    SCRATCH(why);
    PRINT(&why, "error %d", (int)fromBig(at + 16, 4));
    refused(client, why);
  } else if (client && writes(client))
    succeeded(client);
  else if (client)
    fetched(client, (Bytes){at + 24, fromBig(at + 20, 4)}, fromBig(at + 24 + VALUE + 32, 4));
  return 4 + fromBig(at, 4);
}

static void zooGoodbye(Link *link) {
  big(out(link), 8, 4), big(out(link), 1, 4), big(out(link), -11, 4);
}
