package demo

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"weir/testnet/flights"
)

// The relations of the travel agency, whose simulated ticket sales fill the console's wall.
const (
	salesView = agency + ".sales"

	createBookings = `CREATE STREAM bookings (
  sold_at timestamptz NOT NULL, destination text NOT NULL, seats int NOT NULL,
  amount numeric(10,2) NOT NULL)`

	createSales = `CREATE MATERIALIZED VIEW sales AS
SELECT date_trunc('minute', sold_at) AS minute, destination,
       sum(amount) AS revenue, count(*) AS bookings, sum(seats) AS seats
FROM bookings GROUP BY 1, 2`
)

const (
	flightsPerBatch = 10
	// quarterDays is the number of days that the flight records cover.
	quarterDays = 90
)

var destinations = []string{
	"Las Vegas", "Phoenix", "Houston", "Baltimore", "Los Angeles", "Chicago", "Nashville", "Orlando",
}

// bookings returns, as CSV, the simulated sales of the seconds after from and up to to.
func bookings(from, to time.Time) []byte {
	out := []byte("sold_at,destination,seats,amount\n")
	for second := from.Unix() + 1; second <= to.Unix(); second++ {
		r := rand.New(rand.NewPCG(uint64(second), 0))
		demand := 2.5 + 1.2*math.Sin(float64(second)/420) + 0.5*math.Sin(float64(second)/130)
		for range 1 + int(demand*r.Float64()) {
			where := min(r.IntN(len(destinations)), r.IntN(len(destinations)+4))
			seats := 1 + r.IntN(3)
			cents := seats * (5900 + r.IntN(18000))
			out = fmt.Appendf(out, "%s,%s,%d,%d.%02d\n", time.Unix(second, 0).UTC().Format(time.RFC3339),
				destinations[where], seats, cents/100, cents%100)
		}
	}
	return out
}

// replay repeats the flight records endlessly, each time one quarter later and with new IDs.
type replay struct{ records [][]string } // the first is the header

func newReplay() (replay, error) {
	records, err := csv.NewReader(bytes.NewReader(flights.CSV())).ReadAll()
	return replay{records}, err
}

// batch returns, as CSV, the flights that follow the first sent ones.
func (r replay) batch(sent uint64) ([]byte, error) {
	out := []byte(strings.Join(r.records[0], ",") + "\n")
	for id := flights.Rows + sent; id < flights.Rows+sent+flightsPerBatch; id++ {
		record := r.records[1+id%flights.Rows]
		departed, err := time.Parse(time.DateTime, record[1])
		if err != nil {
			return nil, fmt.Errorf("read flight %s: %w", record[0], err)
		}
		departed = departed.AddDate(0, 0, quarterDays*int(id/flights.Rows))
		fields := append([]string{strconv.FormatUint(id, 10), departed.Format(time.DateTime)},
			record[2:]...)
		out = append(out, strings.Join(fields, ",")+"\n"...)
	}
	return out, nil
}
