package route_test

import (
	"fmt"
	"log"

	"weir/client/route"
	"weir/stream/value"
)

func ExampleRouter_Part() {
	routing := route.Routing{Column: "meter", Parts: []string{"old", "new"}, Bounds: []string{"5000"}}
	router, err := routing.Compile(value.Of(value.Int8))
	if err != nil {
		log.Fatal(err)
	}
	part, err := router.Part(value.NewInt8(7312))
	fmt.Println(routing.Parts[part], err)
	// Output: new <nil>
}
