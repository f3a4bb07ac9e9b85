# The transaction idioms of ActiveRecord and the pg gem. See transactions_test.go.
require "active_record"

ActiveRecord::Base.establish_connection(adapter: "postgresql")
class Purchase < ActiveRecord::Base
  self.table_name = "purchase"
end

Purchase.transaction do
  Purchase.create!(item: "draft").with_lock { Purchase.update_all(item: "kept: lock") }
  begin
    Purchase.transaction(requires_new: true) do
      Purchase.create!([{ item: "undone: savepoint" }, { item: nil }])
    end
  rescue ActiveRecord::NotNullViolation => e
    puts e.class
  end
  Purchase.insert_all!([{ item: "kept: insert_all" }])
end
Purchase.transaction(isolation: :serializable) { Purchase.create!(item: "kept: #{Purchase.count}") }
Purchase.transaction do
  Purchase.create!(item: "undone: rollback")
  raise ActiveRecord::Rollback
end
PG.connect.transaction do |c|
  p c.exec_params("INSERT INTO purchase (item) VALUES ($1) RETURNING item", ["kept: pg"]).first
end
