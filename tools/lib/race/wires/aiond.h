// aiond (Docs/Reference/Protocol.md). Writes have no session, because no other store here detects a
// repeated one.
static uint32_t crc32c(Byte *at, size_t size) {
  static uint32_t table[256];
  for (uint32_t i = table[255] ? 256 : 0; i < 256; i++) {
    table[i] = i;
    for (int k = 0; k < 8; k++) table[i] = table[i] >> 1 ^ (table[i] & 1 ? 0x82F63B78 : 0);
  }
  uint32_t sum = ~0;
  while (size--) sum = table[(sum ^ *at++) & 255] ^ sum >> 8;
  return ~sum;
}

static void aionFrame(Link *link, uint32_t kind, uint64_t exchange, Bytes payload) {
  uint32_t head[6] = {payload.size, kind, exchange, exchange >> 32,
                      crc32c(payload.at, payload.size)};
  head[5] = crc32c((Byte *)head, 20);
  add(out(link), head, 24), add(out(link), payload.at, payload.size);
}

static void aionHello(Link *link) {
  SCRATCH(hello);
  number(&hello, 1, 1), number(&hello, 2, 1), number(&hello, 6, 1 << 20),
      nested(&hello, 9, text("peers"));
  aionFrame(link, 1, 0, hello);
}

static bool aionChecks(Client *client) { return client->step == READ && linear; }

static void aionSend(Client *client) {
  SCRATCH(operation);
  SCRATCH(part);
  SCRATCH(freshness);
  SCRATCH(request);
  if (writes(client)) {
    // A batch of a check and a put, as `atomically` sends it.
    if (client->step == SWAP && linear) {
      nested(&operation, 2, text(client->name)), number(&operation, 3, client->version);
      wrap(&operation, 1), wrap(&operation, 59), wrap(&operation, 1);
    }
    nested(&part, 2, text(client->name)), nested(&part, 3, (Bytes){value(client), VALUE});
    if (client->step == SWAP && !linear) number(&part, 4, client->version);
    wrap(&part, 42);
    nested(&operation, 1, part), wrap(&operation, 1);
  } else {
    nested(&part, 2, text(client->name));
    if (aionChecks(client))
      wrap(&part, 1), wrap(&part, 4);
    else
      number(&part, 4, 1), number(&part, 5, 1);
    if (!asksMajority(client)) number(&freshness, 1, 0);
    nested(&operation, 1, text(aionChecks(client) ? "checked read" : "metadata page"));
    nested(&operation, 2, part), nested(&operation, 3, freshness), wrap(&operation, 11);
  }
  number(&request, 1, 30000), nested(&request, 3, operation);
  if (probing) number(&request, 4, 1);  // a follower may pass it on, as in the other stores
  aionFrame(client->link, 32, client->ticket, request);
}

static size_t aionTake(Link *link, Byte *at, size_t size) {
  uint32_t head[6];
  if (size < 24 || (memcpy(head, at, 24), size < 24 + head[0])) return 0;
  Bytes payload = {at + 24, head[0]}, answer = head[1] == 33 ? field(payload, 1) : (Bytes){0};
  Client *client = holder(link, head[2] | (uint64_t)head[3] << 32);
  if (head[1] == 2) greeted(link);
  if (head[1] == 4) aionFrame(link, 5, 0, payload);
  if (head[1] != 33 || !client) return 24 + head[0];
  if (!field(answer, writes(client) ? 1 : 3).at)
    refused(client, payload);
  else if (writes(client))
    succeeded(client);
  else {
    Bytes page = field(field(answer, 3), 12),
          entry = field(aionChecks(client) ? field(page, 2) : page, 1);
    fetched(client, field(entry, 3), field(entry, 4).size);
  }
  return 24 + head[0];
}
