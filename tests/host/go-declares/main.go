// A single node that never syncs its only value. It does the same as tests/host/programs/declares.py.
package main

import (
	"encoding/json"
	"os"
)

type object = map[string]any

func declarations(offer object) object {
	declared := object{}
	if os.Args[1] == "echo" {
		declared = offer
	}
	json.Unmarshal([]byte(os.Args[2]), &declared)
	return declared
}

func main() {
	input, output, path := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout), ""
	for {
		var message struct {
			Src, Dest string
			Body      object
		}
		if input.Decode(&message) != nil {
			return
		}

		body := message.Body
		answer := object{"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"]}
		switch body["type"] {
		case "init":
			offer := body["ringside"].(object)
			path, answer["ringside"] = offer["dir"].(string)+"/value", declarations(offer)
		case "write":
			text, _ := json.Marshal(body["value"])
			os.WriteFile(path, text, 0o600)
		case "read":
			if text, _ := os.ReadFile(path); len(text) > 0 {
				answer["value"] = json.RawMessage(text)
			}
		}
		output.Encode(object{"src": message.Dest, "dest": message.Src, "body": answer})
	}
}
