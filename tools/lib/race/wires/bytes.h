// What the protocols of the stores share.
#define SCRATCH(name)    \
  Byte name##Room[1024]; \
  Bytes name = {name##Room, 0}
#define PRINT(to, ...) ((to)->size += sprintf((char *)(to)->at + (to)->size, __VA_ARGS__))

static bool writes(Client *client) { return client->step != GET && client->step != READ; }

static bool asksMajority(Client *client) {
  return client->step == GET || (client->step == READ && linear);
}

static void big(Bytes *to, uint64_t number, int size) {
  while (size--) to->at[to->size++] = number >> 8 * size;
}

static uint64_t fromBig(Byte *at, int size) {
  uint64_t n = 0;
  while (size--) n = n << 8 | *at++;
  return n;
}

static Byte *find(Byte *at, size_t size, const char *words) {
  Byte *found = memmem(at, size, words, strlen(words));
  return found ? found + strlen(words) : NULL;
}

// Protocol buffers.
static void varint(Bytes *to, uint64_t n) {
  for (; n > 127; n >>= 7) big(to, n | 128, 1);
  big(to, n, 1);
}

static void number(Bytes *to, int field, uint64_t n) { varint(to, field << 3), varint(to, n); }

static void nested(Bytes *to, int field, Bytes inner) {
  varint(to, field << 3 | 2), varint(to, inner.size), add(to, inner.at, inner.size);
}

static void wrap(Bytes *message, int field) {
  SCRATCH(outer);
  nested(&outer, field, *message);
  message->size = 0;
  add(message, outer.at, outer.size);
}

static uint64_t readVarint(Byte **at) {
  uint64_t n = 0;
  for (int shift = 0;; shift += 7) {
    n |= (uint64_t)(**at & 127) << shift;
    if (*(*at)++ < 128) return n;
  }
}

// A number comes as `size`. `at` is null if the field is absent.
static Bytes field(Bytes message, uint64_t wanted) {
  for (Byte *at = message.at; at && at < message.at + message.size;) {
    uint64_t tag = readVarint(&at), size = (tag & 7) == 1   ? 8
                                           : (tag & 7) == 5 ? 4
                                                            : readVarint(&at);
    if (tag >> 3 == wanted) return (Bytes){at, size};
    if (tag & 7) at += size;
  }
  return (Bytes){0};
}
