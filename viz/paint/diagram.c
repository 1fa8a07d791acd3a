/* viz/paint/diagram.c - finds room on the cluster diagram for marks and labels. */
#include "viz/paint/diagram.h"

#include <string.h>

bool diagram_reserve(const struct diagram *diagram, struct point p, int width)
{
    if (p.y < 0 || p.y >= diagram->area->rows || p.x < 0 || p.x + width > diagram->area->columns)
        return false;
    bool *cells = diagram->occupied + p.y * diagram->area->columns + p.x;
    if (memchr(cells, true, (size_t)width) != NULL) return false;
    memset(cells, true, (size_t)width);
    return true;
}

static bool covers_wire(const struct diagram *diagram, struct point p, int width)
{
    for (int x = p.x; x < p.x + width; x++)
        if (wires_count(diagram->wires, (struct point){ p.y, x }) > 0) return true;
    return false;
}

/* Find a free place for a label right next to `at`. Prefer a place that no wire crosses. */
static bool place_label(const struct diagram *diagram, struct point at, int width,
                        struct point *place)
{
    const struct point sides[] = { { 0, 1 },          { 0, -width },    { -1, -width / 2 },
                                   { 1, -width / 2 }, { -1, -1 },       { -1, 2 - width },
                                   { 1, -1 },         { 1, 2 - width }, { -1, 0 },
                                   { -1, 1 - width }, { 1, 0 },         { 1, 1 - width } };
    for (int covers = 0; covers <= 1; covers++)
        for (size_t i = 0; i < COUNT(sides); i++) {
            *place = (struct point){ at.y + sides[i].y, at.x + sides[i].x };
            if (covers == 0 && covers_wire(diagram, *place, width)) continue;
            if (diagram_reserve(diagram, *place, width)) return true;
        }
    return false;
}

void diagram_paint_label(const struct diagram *diagram, struct point at, enum ink ink, char *text,
                         uint32_t from, uint32_t to)
{
    struct point p;
    /* leave a free cell on each side of the label */
    while (!place_label(diagram, at, (int)strlen(text) + 2, &p)) {
        char *space = strrchr(text, ' ');
        if (space == NULL) return;
        *space = '\0';
    }
    int end = put_text(diagram->area, p.y, p.x, ink, " %s ", text);
    put_hit(diagram->area, p.y, p.x, 1, end - p.x, (struct hit){ HIT_LINK, from, to });
}

int diagram_own_step_at(const struct diagram *diagram, const struct wire *wire, double progress)
{
    int wanted = wire_step_at(wire, progress), length = wire_length(wire);
    for (int i = 0; i < 2 * length; i++) {
        int step = wanted + (i % 2 == 0 ? i / 2 : -i / 2 - 1);
        if (step >= 1 && step <= length && wires_count(diagram->wires, wire_cell(wire, step)) == 1)
            return step;
    }
    return wanted;
}
