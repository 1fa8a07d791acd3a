package course

// This file gives a text to the commands of the course's tests and of the student's services.

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"sort"
	"strings"
)

// Each look reads the whole log. The keys compare by address, so a command keeps its first text.
var described = map[reflect.Value]command{}

// describeCommand returns the same text for a value and for the copy that gob makes of it.
func describeCommand(value reflect.Value) command {
	const lengthMax = 60
	if _, isKnown := described[value]; !isKnown {
		text := strings.ToValidUTF8(strings.ReplaceAll(transmitted(value), "\t", " "), "?")
		if runes := []rune(text); len(runes) > lengthMax {
			text = fmt.Sprintf("%s... %08x", string(runes[:lengthMax]), crc32.ChecksumIEEE([]byte(text)))
		}
		described[value] = command(text)
	}
	return described[value]
}

// transmitted returns "" for what gob omits: zeros, channels, functions and unexported fields.
func transmitted(value reflect.Value) string {
	var parts []string
	switch value = indirect(value); value.Kind() {
	case reflect.Invalid, reflect.Chan, reflect.Func:
		return ""
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); !field.IsExported() {
				continue
			} else if text := transmitted(value.Field(i)); text != "" {
				parts = append(parts, field.Name+":"+text)
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len(); i++ {
			parts = append(parts, transmitted(value.Index(i)))
		}
	case reflect.Map:
		for pairs := value.MapRange(); pairs.Next(); {
			parts = append(parts, transmitted(pairs.Key())+":"+transmitted(pairs.Value()))
		}
		sort.Strings(parts)
	default:
		return plainText(value)
	}

	if parts == nil {
		return ""
	}
	return "{" + strings.Join(parts, " ") + "}"
}

// plainText avoids a method String, which is the student's code.
func plainText(value reflect.Value) string {
	switch {
	case value.IsZero():
		return ""
	case isScalar(value.Kind()):
		return fmt.Sprint(scalar(value))
	case value.CanFloat():
		return fmt.Sprint(value.Float())
	}
	return "?"
}
