/* check/history/gunzip.c - a stdio stream on top of zlib's inflate(). */
#include "check/history/gunzip.h"

#include <errno.h>
#include <stdlib.h>
#include <zlib.h>

enum { GZIP_FIRST_BYTE = 0x1f, GZIP_WINDOW_BITS = 16 + MAX_WBITS };

struct gunzip {
    FILE *file;
    z_stream stream;
    int status; /* of the last inflate() */
    unsigned char input[1 << 16];
};

bool gunzip_is_needed(FILE *file)
{
    return ungetc(getc(file), file) == GZIP_FIRST_BYTE;
}

static ssize_t read_bytes(void *cookie, char *bytes, size_t size)
{
    struct gunzip *gunzip = cookie;
    z_stream *stream = &gunzip->stream;
    uInt wanted = (uInt)MIN_OF(size, sizeof(gunzip->input));
    stream->next_out = (Bytef *)bytes;
    stream->avail_out = wanted;

    while (stream->avail_out == wanted) {
        if (stream->avail_in == 0) {
            stream->next_in = gunzip->input;
            stream->avail_in = (uInt)fread(gunzip->input, 1, sizeof(gunzip->input), gunzip->file);
            if (ferror(gunzip->file)) return -1;
        }

        if (gunzip->status == Z_STREAM_END) {
            if (stream->avail_in == 0) return 0;
            inflateReset(stream); /* gzip files can be concatenated */
        }

        gunzip->status = inflate(stream, Z_NO_FLUSH);
        /* damaged data must not look like the end of the file (GZ1) */
        if (gunzip->status != Z_OK && gunzip->status != Z_STREAM_END) {
            errno = EBADMSG;
            return -1;
        }
    }
    return wanted - stream->avail_out;
}

static int close_stream(void *cookie)
{
    struct gunzip *gunzip = cookie;
    inflateEnd(&gunzip->stream);
    free(gunzip);
    return 0;
}

FILE *gunzip_open(FILE *file)
{
    struct gunzip *gunzip = xcalloc(1, sizeof(*gunzip));
    gunzip->file = file;
    gunzip->status = inflateInit2(&gunzip->stream, GZIP_WINDOW_BITS);
    CHECK(gunzip->status == Z_OK);

    cookie_io_functions_t functions = { .read = read_bytes, .close = close_stream };
    FILE *stream = fopencookie(gunzip, "r", functions);
    CHECK_ALLOCATED(stream);
    return stream;
}
